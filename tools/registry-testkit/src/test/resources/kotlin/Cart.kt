import io.roster.core.server.Next
import io.roster.core.server.ReplyTo
import io.roster.worker.Worker
import io.roster.worker.WorkerType

sealed interface CartMessage
@JvmRecord data class Add(val item: String, val reply: ReplyTo<Items>) : CartMessage
@JvmRecord data class Remove(val item: String) : CartMessage
@JvmRecord data class Items(val names: List<String> = emptyList())

class Cart : Worker<Items, CartMessage> {
    override fun initialState() = Items()

    override fun handle(message: CartMessage, state: Items): Next<Items> = when (message) {
        is Add -> Next.proceed(Items(state.names + message.item).also(message.reply::reply))
        is Remove -> Next.proceed(Items(state.names - message.item))
    }
}

val CART = WorkerType.perId("cart", Cart::class.java) { Cart() }

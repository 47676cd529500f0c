import io.roster.net.codec.MessageTypes
import io.roster.node.RosterNode
import java.time.Duration

data class Plain(val item: String)

sealed interface Command
data object Clear : Command

fun sendObject(node: RosterNode): Any {
    val types = MessageTypes.builder()
        .codec("clear", Clear::class.java, String::class.java, { "" }, { Clear })
        .register("command", Command::class.java)
        .build()
    return types.decodeFromClient(types.encode(Clear), node.system())
}

fun swap(node: RosterNode, old: String, new: String): List<String> {
    val cart = node.worker(CART, "ada")
    cart.cast(Remove(old))
    return cart.call<Items>({ Add(new, it) }, Duration.ofMinutes(1)).orElseThrow().names
}

package io.roster.net.codec.internal.type;

import static java.util.Objects.requireNonNull;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.StateWriter;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import io.roster.net.internal.codec.Conversion;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.Optional;

/** Encodes a value as its form: a type of the JDK, or a class with a codec from the user. */
public final class ConvertedCodec implements ValueCodec {

  private final Conversion conversion;
  private final ValueCodec form;
  private final boolean isBuiltIn;
  private final boolean isImmutable;

  ConvertedCodec(Conversion conversion, ValueCodec form, boolean isBuiltIn) {
    this.conversion = conversion;
    this.form = form;
    this.isBuiltIn = isBuiltIn;
    Class<?> type = conversion.type();
    isImmutable =
        JdkValues.isImmutable(type)
            || type.isEnum()
            || (Modifier.isFinal(type.getModifiers()) && Classes.isImmutable(type));
  }

  public Class<?> type() {
    return conversion.type();
  }

  public ValueCodec form() {
    return form;
  }

  public boolean isBuiltIn() {
    return isBuiltIn;
  }

  @Override
  public int wireType() {
    return form.wireType();
  }

  @Override
  public void write(WireWriter out, Object value) throws CodecException {
    Object converted = toForm(value);
    StateWriter state = out.state();
    if (state == null) {
      if (isBuiltIn) {
        JdkValues.requireSmall(converted);
      }
      form.write(out, converted);
      return;
    }
    if (canChange(value)) {
      form.write(out, converted);
    } else {
      state.writeConstant(form, converted);
    }
    if (!isBuiltIn) {
      var unused = fromForm(Copier.copyForLoadCheck(form, converted));
    }
  }

  @Override
  public Object read(WireReader in) throws CodecException, IOException {
    Object converted = form.read(in);
    if (isBuiltIn && in.isLimited()) {
      JdkValues.requireSmall(converted);
    }
    return fromForm(converted);
  }

  public Object toForm(Object value) throws CodecException {
    Class<?> type = conversion.type();
    if (isBuiltIn && value.getClass() != type && !type.isSealed()) {
      throw new CodecException(
          Kind.NOT_ENCODABLE,
          "expected a " + type.getName() + ", got its subclass: " + value.getClass().getName());
    }
    try {
      return requireNonNull(conversion.to().apply(value), "the form is null");
    } catch (Throwable e) {
      throw UserCode.failure("encoding a " + type.getSimpleName(), Kind.NOT_ENCODABLE, e);
    }
  }

  private Object fromForm(Object converted) throws CodecException {
    try {
      return requireNonNull(conversion.from().apply(converted), "the result is null");
    } catch (Throwable e) {
      throw UserCode.failure("decoding a " + conversion.type().getSimpleName(), Kind.MALFORMED, e);
    }
  }

  @Override
  public Optional<Object> absent() {
    return isBuiltIn ? JdkValues.absent(conversion.type()) : Optional.empty();
  }

  @Override
  public Optional<Object> whenMissing() {
    return isBuiltIn ? absent().or(() -> JdkValues.zero(conversion.type())) : Optional.empty();
  }

  @Override
  public boolean isImmutable() {
    return isImmutable;
  }

  @Override
  public boolean canChange(Object value) {
    return !isImmutable && !Classes.isImmutable(value.getClass());
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    return canChange(value) ? fromForm(requireNonNull(copier.copy(form, toForm(value)))) : value;
  }
}

package terrane.engine.math;

import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.MathFunction;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// One function of the system's `libm`, which DuckDB calls too. Java's own may differ in the last
/// bit, which decides `floor(ln(x))` and `pow(x, 3) = 8`.
public final class MathLibrary {
    // The calls take nanoseconds and never block.
    private static final MethodHandle OF_ONE =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(JAVA_DOUBLE, JAVA_DOUBLE),
                            Linker.Option.critical(false));
    private static final MethodHandle OF_TWO =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(JAVA_DOUBLE, JAVA_DOUBLE, JAVA_DOUBLE),
                            Linker.Option.critical(false));

    private final MathFunction function;
    private final MemorySegment address;

    /// @throws TerraneException.Rejected with code UNSUPPORTED if the library lacks the function
    public MathLibrary(MathFunction function) {
        this.function = function;
        this.address =
                Linker.nativeLinker()
                        .defaultLookup()
                        .find(function.symbol())
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.UNSUPPORTED,
                                        "the C library lacks a function: name=%s",
                                        function.symbol()));
    }

    /// @param second is ignored by a function of one operand
    /// @param wanted 0 for each row that needs no result; null if all do
    public void apply(
            double[] first, double[] second, long @Nullable [] wanted, double[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = wanted == null || wanted[i] != 0 ? call(first[i], second[i]) : 0;
        }
    }

    private double call(double first, double second) {
        try {
            return function.operandCount() == 1
                    ? (double) OF_ONE.invokeExact(address, first)
                    : (double) OF_TWO.invokeExact(address, first, second);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) { // invokeExact declares it
            throw new IllegalStateException("cannot call " + function.symbol(), e);
        }
    }
}

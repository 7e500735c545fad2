package terrane.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LargeArraysTest {
    @Test
    void aLargeArrayFitsIntoAPowerOfTwoAndItsPlacesFormACircle() {
        int length = 4;
        for (int power = 8; power <= 1 << 24; power *= 2) {
            length = LargeArrays.doubled(length);
            assertThat(length).isEqualTo(power < 1 << 16 ? power : power - 8);
            assertThat(LargeArrays.place(length - 1, length)).isEqualTo(length - 1);
            assertThat(LargeArrays.place(length, length)).isZero();
            assertThat(LargeArrays.place(-1, length)).isBetween(0, length - 1);
        }
    }
}

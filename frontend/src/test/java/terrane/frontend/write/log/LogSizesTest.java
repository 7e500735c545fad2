package terrane.frontend.write.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

class LogSizesTest {
    private static long ofText(String text) {
        return LogSizes.ofText(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void onlyBracketsOutsideOfStringsRefuseABody() {
        var arrays = "[]".repeat((int) (Runtime.getRuntime().maxMemory() / 250));
        assertThat(ofText("[\"\\\"" + arrays + "\"]")).isPositive();
        assertThatThrownBy(() -> ofText("[\"\\\\\"" + arrays)).hasMessageContaining("send several");
        assertThatThrownBy(() -> ofText("\"\n" + arrays)).hasMessageContaining("send several");
    }
}

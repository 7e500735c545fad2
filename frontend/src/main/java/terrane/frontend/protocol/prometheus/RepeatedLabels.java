package terrane.frontend.protocol.prometheus;

import terrane.core.rows.Dictionary;
import terrane.frontend.write.MetricSamples;

import java.util.Arrays;

/// Recognizes labels that an earlier series of the same request had. The metrics of a target share
/// their other labels, and a metric mostly has the same names of labels in all targets.
///
/// The bytes of a series' labels have two parts: the *head*, which is the label `__name__`, and the
/// *rest*. The rest decides the stored text. The head and the names in the rest decide the shape.
final class RepeatedLabels {
    private final MetricSamples samples;

    /// By a rest, the number of its text in `samples`, and of its names in [#names].
    private final RangeTable rests;

    private int[] textOfRest = new int[256];
    private int[] namesOfRest = new int[256];
    private int restCount;

    /// By a head and a number of names, the number of the shape in `samples`.
    private final RangeTable heads;

    private final Dictionary names = new Dictionary();

    /// Of the series that [#begin] was last called for; or [RangeTable#NONE].
    private int rest;

    RepeatedLabels(byte[] body, MetricSamples samples) {
        this.samples = samples;
        this.rests = new RangeTable(body);
        this.heads = new RangeTable(body);
    }

    /// Begins a series if both parts of its labels are known.
    ///
    /// @return whether it did
    boolean begin(int from, int restFrom, int to) {
        rest = rests.find(restFrom, to, 0);
        int shape =
                rest == RangeTable.NONE
                        ? RangeTable.NONE
                        : heads.find(from, restFrom, namesOfRest[rest]);
        if (shape != RangeTable.NONE) {
            samples.series(shape, textOfRest[rest]);
        }
        return shape != RangeTable.NONE;
    }

    /// Begins the series that [#begin] did not know, and remembers its parts.
    ///
    /// @param labels all of that series
    /// @return as [SentLabels#beginSeries]
    boolean learn(int from, int restFrom, int to, SentLabels labels) {
        // A known rest has no metric, so the head has it or the series is refused.
        if (!labels.beginSeries(
                samples, rest == RangeTable.NONE ? MetricSamples.NEW_TEXT : textOfRest[rest])) {
            return false;
        }
        if (labels.beginsWithMetric() && restFrom < to) {
            if (rest == RangeTable.NONE) {
                addRest(restFrom, to, labels.numberNames(names));
            }
            if (heads.find(from, restFrom, namesOfRest[rest]) == RangeTable.NONE) {
                heads.put(from, restFrom, namesOfRest[rest], samples.shapeNumber());
            }
        }
        return true;
    }

    private void addRest(int from, int to, int numberOfNames) {
        rest = restCount++;
        if (rest == textOfRest.length) {
            textOfRest = Arrays.copyOf(textOfRest, 2 * rest);
            namesOfRest = Arrays.copyOf(namesOfRest, 2 * rest);
        }
        textOfRest[rest] = samples.textNumber();
        namesOfRest[rest] = numberOfNames;
        rests.put(from, to, 0, rest);
    }
}

package terrane.cli.backup;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey.Kind;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Counts what a backup or a restore has besides tables with regions.
///
/// @param users and roles
record BackupContents(List<CatalogObject> objects, int users) {
    private Map<String, Long> counts() {
        var counts = new LinkedHashMap<String, Long>();
        counts.put("logical table", count(Kind.TABLE));
        counts.put("database", count(Kind.DATABASE));
        counts.put("view", count(Kind.VIEW));
        counts.put("flow", count(Kind.FLOW));
        counts.put("rule file", count(Kind.RULES));
        counts.put("pipeline", count(Kind.PIPELINE));
        counts.put("user", (long) users);
        return counts;
    }

    private long count(Kind kind) {
        return objects.stream().filter(object -> object.key().kind() == kind).count();
    }

    /// Such as `2 views`, for each kind of which there is any.
    List<String> phrases() {
        var phrases = new ArrayList<String>();
        counts().forEach((noun, count) -> {
            if (count > 0) {
                phrases.add(counted(count, noun));
            }
        });
        return phrases;
    }

    static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    ObjectNode addTo(ObjectNode json) {
        counts().forEach((noun, count) -> json.put(noun.replace(' ', '_') + "s", count));
        return json;
    }
}

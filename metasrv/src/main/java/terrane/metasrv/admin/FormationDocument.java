package terrane.metasrv.admin;

import terrane.core.FormatLevel;
import terrane.core.formation.FolderState;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Tells a metasrv with a blank folder the state of another metasrv's folder: the id of that
/// metasrv, and either `folder`, the id of its blank folder, or `formed`, the folders that its
/// cluster was formed of. It also tells the leader the highest format level that the metasrv knows.
final class FormationDocument {
    static final String PATH = "/admin/formation";

    private static final String LEVEL = "format_level";
    private static final JsonMapper MAPPER = new JsonMapper();

    private FormationDocument() {}

    static AdminResponse of(String metasrvId, FolderState state) {
        var document = AdminJson.object().put("metasrv", metasrvId);
        switch (state) {
            case FolderState.Blank(var folder) -> document.put("folder", folder.toString());
            case FolderState.Formed(var folders) -> {
                var formed = document.putObject("formed");
                folders.forEach((id, folder) -> formed.put(id, folder.toString()));
            }
        }
        document.put(LEVEL, FormatLevel.CURRENT.number());
        return AdminResponse.json(AdminJson.write(document));
    }

    /// The highest format level that the metasrv knows.
    ///
    /// @return empty if the text is not such a document, or comes from another metasrv
    static Optional<FormatLevel> parseLevel(String metasrvId, String text) {
        return parse(metasrvId, text)
                .map(_ -> MAPPER.readTree(text).path(LEVEL).asInt(FormatLevel.RELEASE_2.number()))
                .map(FormatLevel::new);
    }

    /// @return empty if the text is not such a document, or comes from another metasrv
    static Optional<FolderState> parse(String metasrvId, String text) {
        try {
            var document = MAPPER.readTree(text);
            return document.path("metasrv").asString("").equals(metasrvId)
                    ? state(document)
                    : Optional.empty();
        } catch (JacksonException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<FolderState> state(JsonNode document) {
        if (document.path("formed").isObject()) {
            var folders = new TreeMap<String, UUID>();
            for (var each : document.path("formed").properties()) {
                folders.put(each.getKey(), UUID.fromString(each.getValue().asString("")));
            }
            return Optional.of(new FolderState.Formed(folders));
        }
        return document.path("folder").isString()
                ? Optional.of(
                        new FolderState.Blank(
                                UUID.fromString(document.path("folder").asString(""))))
                : Optional.empty();
    }
}

package terrane.engine.storage;

import com.azure.core.exception.HttpResponseException;
import com.azure.storage.blob.models.BlobStorageException;

import java.util.OptionalInt;
import java.util.regex.Pattern;

/// Reads the exceptions of Azure's SDK.
final class AzureDialect implements RemoteRequests.Dialect {
    /// The first line of the message in an error's XML. The rest may repeat parts of the request.
    private static final Pattern MESSAGE = Pattern.compile("<Message>([^<\\r\\n]*)");

    private static final Pattern SIGNATURE = Pattern.compile("sig=[^&\\s]+");

    @Override
    public OptionalInt status(RuntimeException e) {
        return e instanceof HttpResponseException reply && reply.getResponse() != null
                ? OptionalInt.of(reply.getResponse().getStatusCode())
                : OptionalInt.empty();
    }

    @Override
    public String reason(RuntimeException e) {
        if (e instanceof BlobStorageException reply) {
            var message = MESSAGE.matcher(String.valueOf(reply.getMessage()));
            return "%s: %s (Status Code: %d)"
                    .formatted(
                            reply.getErrorCode(),
                            message.find() ? message.group(1) : "",
                            reply.getStatusCode());
        }
        var cause = e.getCause() == null ? e : e.getCause();
        return SIGNATURE.matcher(cause.toString()).replaceAll("sig=…");
    }

    /// The SDK runs on threads of its own, see [AzureClients#within].
    @Override
    public boolean isInterrupt(RuntimeException e) {
        return false;
    }
}

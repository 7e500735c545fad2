package terrane.engine.backup;

import terrane.core.access.Access;
import terrane.core.access.AccessScope;
import terrane.core.access.AccessToken;
import terrane.core.access.Grant;
import terrane.core.access.Privilege;
import terrane.core.access.User;
import terrane.core.access.UserChange;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Says which changes give a cluster the users and roles of a backup. No change replaces a password
/// or a token. After any number of them, a new plan has the rest.
public final class UserRestorePlan {
    private static final AccessScope EVERYTHING = new AccessScope.Everything();

    private final List<UserChange> creations = new ArrayList<>();
    private final List<UserChange> additions = new ArrayList<>();
    private final List<UserChange> removals = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private boolean keepsOwnPassword;

    /// @param self who restores. A cluster that was started with a first user has that one already
    /// @param wasDone whether an earlier restore has finished the users; operators may have changed
    ///   them since, so only missing ones are restored
    public UserRestorePlan(
            List<User> wanted, Access known, Optional<String> self, boolean wasDone) {
        var all = new Access(wanted);
        // The first user of a cluster must be able to manage the others.
        var sorted =
                all.users().stream()
                        .sorted(Comparator.comparing(user -> !isAdministrator(all, user)))
                        .toList();
        for (var user : sorted) {
            var present = known.user(user.name());
            boolean isFirst = user.equals(sorted.getFirst());
            if (present.isEmpty()) {
                creations.add(new UserChange.Create(user.name(), user.password(), false));
                add(user, new User(user.name(), user.password(), List.of(), List.of(), List.of()));
                if (isFirst && known.isOpen()) {
                    revokeGifts(user, everything());
                }
            } else if (!wasDone) {
                complete(user, present.get(), self, isFirst);
            }
        }
    }

    private static boolean isAdministrator(Access access, User user) {
        return user.password().isPresent()
                && access.allows(Optional.of(user.name()), Privilege.ADMIN, EVERYTHING);
    }

    private static List<Grant> everything() {
        return Arrays.stream(Privilege.values()).map(each -> new Grant(each, EVERYTHING)).toList();
    }

    /// A verifier has a random salt, so an equal one has come from the backup.
    private void complete(User user, User present, Optional<String> self, boolean isFirst) {
        boolean isSame =
                present.password().equals(user.password())
                        && (user.password().isPresent() || isPartOf(present, user));
        boolean isSelf = self.equals(Optional.of(user.name()));
        if (!isSame && !isSelf) {
            conflicts.add("user or role '%s'".formatted(user.name()));
            return;
        }
        keepsOwnPassword |= !isSame;
        add(user, present);
        if (isSame && isFirst) {
            revokeGifts(user, present.grants());
        }
    }

    private static boolean isPartOf(User part, User whole) {
        return whole.grants().containsAll(part.grants())
                && whole.roles().containsAll(part.roles())
                && whole.tokens().containsAll(part.tokens());
    }

    private void add(User user, User present) {
        var grants =
                user.grants().stream().filter(each -> !present.grants().contains(each)).toList();
        if (!grants.isEmpty()) {
            additions.add(new UserChange.AddGrants(user.name(), grants));
        }
        user.roles().stream()
                .filter(role -> !present.roles().contains(role))
                .forEach(role -> additions.add(new UserChange.AddRole(user.name(), role)));
        var names = present.tokens().stream().map(AccessToken::name).toList();
        for (var token : user.tokens()) {
            if (!names.contains(token.name())) {
                additions.add(new UserChange.AddToken(user.name(), token));
            } else if (!present.tokens().contains(token)) {
                conflicts.add("token '%s' of user '%s'".formatted(token.name(), user.name()));
            }
        }
    }

    /// A cluster gives its first user every privilege.
    private void revokeGifts(User user, List<Grant> given) {
        var gifts =
                everything().stream()
                        .filter(grant -> given.contains(grant) && !user.grants().contains(grant))
                        .toList();
        if (!gifts.isEmpty()) {
            removals.add(new UserChange.RemoveGrants(user.name(), gifts));
        }
    }

    /// In the order in which they must be made.
    public List<UserChange> changes() {
        var changes = new ArrayList<>(creations);
        changes.addAll(additions);
        changes.addAll(removals);
        return changes;
    }

    /// How many users and roles are missing.
    public int missing() {
        return creations.size();
    }

    /// As [RestorePlan#conflicts].
    public List<String> conflicts() {
        return List.copyOf(conflicts);
    }

    /// Whether the user who restores has another verifier in the backup, which is not restored.
    public boolean keepsOwnPassword() {
        return keepsOwnPassword;
    }
}

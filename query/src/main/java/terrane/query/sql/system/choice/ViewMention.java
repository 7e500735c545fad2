package terrane.query.sql.system.choice;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/// A place where a query reads a system view, and the tables whose rows can matter there.
final class ViewMention {
    private TableChoice own;
    private final List<Partner> partners = new ArrayList<>();

    /// @param agreement the kind of tests that both tables pass alike
    private record Partner(ViewMention mention, Class<? extends TableChoice> agreement) {}

    /// A column that has values of a mention's key column, or nulls.
    ///
    /// @param canNarrow false if rows of the mention have an effect on each other on their way
    ///   here, as by a LIMIT
    record KeyColumn(ViewMention mention, KeyRole role, boolean canNarrow) {
        /// For a value that is the OID of one of some tables, or of none.
        static KeyColumn oidOf(TableChoice tables) {
            return new KeyColumn(new ViewMention(tables), KeyRole.OID, false);
        }

        KeyColumn fixed() {
            return new KeyColumn(mention, role, false);
        }

        /// Only those rows matter whose value the other column has too.
        void requireEqual(KeyColumn other) {
            if (role == KeyRole.NO_NAME || other.role == KeyRole.NO_NAME) {
                mention.narrow(TableChoice.none());
            } else if (EnumSet.of(role, other.role)
                    .equals(EnumSet.of(KeyRole.OID, KeyRole.NO_OID))) {
                // A constant may be 0 too.
                boolean mayBeZero = role == KeyRole.NO_OID && !other.canNarrow;
                mention.narrow(mayBeZero ? TableChoice.all() : TableChoice.none());
            } else if (role == other.role) {
                switch (role) {
                    case OID -> addPartner(other, TableChoice.class);
                    case NAME -> addPartner(other, TableChoice.WithNames.class);
                    case DATABASE, DATABASE_OID -> addPartner(other, TableChoice.InDatabases.class);
                    case RELATION_NAME, NO_OID, NO_NAME -> {}
                }
            }
        }

        private void addPartner(KeyColumn other, Class<? extends TableChoice> agreement) {
            mention.partners.add(new Partner(other.mention, agreement));
        }
    }

    ViewMention(TableChoice tables) {
        this.own = tables;
    }

    void narrow(TableChoice tables) {
        own = own.and(tables);
    }

    /// By its own conditions, and by those of its partners and theirs.
    TableChoice choice() {
        return choice(TableChoice.InDatabases.class)
                .and(choice(TableChoice.class))
                .and(choice(TableChoice.WithNames.class));
    }

    private TableChoice choice(Class<? extends TableChoice> kind) {
        var reached = new ArrayList<>(List.of(this));
        for (int i = 0; i < reached.size(); i++) {
            for (var partner : reached.get(i).partners) {
                if (partner.agreement.isAssignableFrom(kind)
                        && !reached.contains(partner.mention)) {
                    reached.add(partner.mention);
                }
            }
        }
        return TableChoice.all(reached.stream().map(each -> each.own.only(kind)));
    }
}

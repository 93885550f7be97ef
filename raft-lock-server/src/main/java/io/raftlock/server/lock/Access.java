package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The users and their rights. Until there is a user other than {@link User#ANYONE}, access control
 * is off and every client may use every lock. Owned by the state machine.
 */
public final class Access {
    static final int MAX_USERS = 10_000;
    static final int MAX_RIGHTS = 64;
    private static final int MAX_NAME_LENGTH = 128;
    private static final int HASH_LENGTH = 64;

    private final TreeMap<String, User> byName = new TreeMap<>();
    private final TreeMap<Long, User> byId = new TreeMap<>();
    private boolean isOn;

    Access(List<User> savedUsers) {
        savedUsers.forEach(this::put);
    }

    private void put(User user) {
        byName.put(user.name(), user);
        byId.put(user.id(), user);
        isOn |= !user.isAnyone();
    }

    private void remove(User user) {
        byName.remove(user.name());
        byId.remove(user.id());
    }

    /** Whether access control is enabled. */
    public boolean isOn() {
        return isOn;
    }

    /** Whether there is no user at all, not even {@link User#ANYONE}. */
    public boolean isEmpty() {
        return byName.isEmpty();
    }

    /** Returns the user with the given name, or null. */
    public @Nullable User find(String name) {
        return byName.get(name);
    }

    /**
     * Returns the user with this id, or null if there is none. While access control is off, only
     * {@link User#ANYONE} is found.
     */
    public @Nullable User find(long id) {
        return isOn ? byId.get(id) : id == User.ANYONE.id() ? User.ANYONE : null;
    }

    /** Returns up to {@code maxCount} users whose names sort after the given one, in name order. */
    public List<User> after(String name, int maxCount) {
        return byName.tailMap(name, false).values().stream().limit(maxCount).toList();
    }

    /**
     * Returns the name that identifies a client for quotas. The authenticated user's name takes
     * precedence over the name in the client's metadata, which the client can choose freely.
     */
    public String clientName(long userId, ClientMetadata client) {
        return clientName(nameOf(userId, null), client);
    }

    static String clientName(String userName, ClientMetadata client) {
        return userName.isEmpty() || userName.equals(User.ANYONE.name()) ? client.name() : userName;
    }

    /** Returns the name of a session's user, or an empty string if it is unknown. */
    String nameOf(long userId, @Nullable Ending ending) {
        if (ending != null) {
            return ending.userName();
        }
        User user = find(userId);
        return user == null ? "" : user.name();
    }

    List<User> snapshot() {
        return List.copyOf(byName.values());
    }

    /** Whether the session's user may acquire all these locks. */
    boolean mayAcquire(Session session, List<LockName> locks) {
        if (!isOn) {
            return true;
        }
        User user = byId.get(session.user());
        return user != null
                && locks.stream().allMatch(lock -> user.may(Right.Action.ACQUIRE, lock.value()));
    }

    /**
     * Applies a change. Repeating it has no further effect.
     *
     * @param id the id to assign if the user is added or its secret is renewed
     * @param hasAnonymousSessions whether there are unauthenticated sessions
     */
    Outcome change(long id, UserChange change, boolean hasAnonymousSessions, Rules rules) {
        String name = change.name();
        User user = byName.get(name);
        if (change instanceof UserChange.Add add) {
            return add(newUser(id, name, add.secretHash(), rules), hasAnonymousSessions);
        }
        if (user == null) {
            return refused("there is no user \"%s\": see \"raft-lock users list\"".formatted(name));
        }
        if (change instanceof UserChange.Renew renew) {
            return renew(user, newUser(id, name, renew.secretHash(), rules).with(user.rights()));
        }
        if (change instanceof UserChange.Grant grant) {
            return grant(user, grant.right());
        }
        return change instanceof UserChange.Revoke revoke
                ? replace(user, revoke(user, revoke.right()))
                : replace(user, null);
    }

    private static User newUser(long id, String name, String secretHash, Rules rules) {
        return new User(
                id, name, secretHash, List.of(), rules.requiresSecrets() && !secretHash.isEmpty());
    }

    private Outcome add(User newUser, boolean hasAnonymousSessions) {
        User existingUser = byName.get(newUser.name());
        if (existingUser != null) {
            return existingUser.secretHash().equals(newUser.secretHash())
                    ? new Outcome.Done()
                    : refused(
                            "there is a user \"%s\" already: renew its secret, or take another name"
                                    .formatted(newUser.name()));
        }
        if (!isValidName(newUser.name()) || !isValidHash(newUser.secretHash())) {
            return refused("a user has a name of 1 to 128 plain characters");
        }
        if (byName.size() == MAX_USERS) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        if (newUser.isAnyone()) {
            put(User.ANYONE);
        } else if (isOn) {
            put(newUser);
        } else if (hasAnonymousSessions && !byName.containsKey(User.ANYONE.name())) {
            return refused(
                    "with the first user, all clients without credentials would lose their locks:"
                            + " add the user \"anyone\" first, who stands for them, and remove it"
                            + " when they have credentials");
        } else {
            put(newUser.with(List.of(Right.ADMINISTER_ALL)));
        }
        return new Outcome.Done();
    }

    private Outcome renew(User user, User renewedUser) {
        if (user.isAnyone()) {
            return refused("\"anyone\" has no secret");
        }
        if (!isValidHash(renewedUser.secretHash())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        if (!user.secretHash().equals(renewedUser.secretHash())) {
            remove(user);
            put(renewedUser);
        }
        return new Outcome.Done();
    }

    private Outcome grant(User user, Right right) {
        if (right.prefix().length() > ProtocolLimits.MAX_NAME_BYTES) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        if (user.rights().contains(right)) {
            return new Outcome.Done();
        }
        if (user.rights().size() == MAX_RIGHTS) {
            return refused(
                    "\"%s\" has %s rights, which is the limit: grant one with a shorter prefix"
                            .formatted(user.name(), MAX_RIGHTS));
        }
        List<Right> rights = new ArrayList<>(user.rights());
        rights.add(right);
        put(user.with(rights));
        return new Outcome.Done();
    }

    private static User revoke(User user, Right right) {
        return user.with(user.rights().stream().filter(each -> !each.equals(right)).toList());
    }

    /**
     * Replaces a user with one that has fewer rights, or removes it if {@code replacement} is null.
     */
    private Outcome replace(User user, @Nullable User replacement) {
        boolean isLastAdministrator =
                user.isAdministrator()
                        && (replacement == null || !replacement.isAdministrator())
                        && byName.values().stream().filter(User::isAdministrator).count() == 1;
        if (isLastAdministrator) {
            return refused(
                    "\"%s\" is the last who may administer the cluster: let another user do so first"
                            .formatted(user.name()));
        }
        remove(user);
        if (replacement != null) {
            put(replacement);
        }
        return new Outcome.Done();
    }

    private static boolean isValidName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_NAME_LENGTH
                && name.codePoints().noneMatch(Character::isISOControl);
    }

    private static boolean isValidHash(String text) {
        return text.isEmpty() || text.length() == HASH_LENGTH;
    }

    private static Outcome refused(String detail) {
        return new Outcome.Refused(ErrorCode.CHANGE_REFUSED, detail);
    }
}

package io.quorumlog.client.cli.members;

/**
 * How far a membership change has come.
 *
 * @param text one line for the user.
 */
public record Progress(Stage stage, String text) {
    public enum Stage {
        NO_LEADER,
        NOT_CONNECTED,
        CATCHING_UP,
        /** The leader will not promote the learner as it is. */
        BLOCKED,
        PROMOTING,
        REMOVING,
        DONE,
        /** Another command has undone or overridden the change. */
        CANCELLED
    }
}

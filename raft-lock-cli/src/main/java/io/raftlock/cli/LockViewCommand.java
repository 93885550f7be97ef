package io.raftlock.cli;

import java.util.List;

/** The base class of commands that show one lock. */
abstract class LockViewCommand extends OneLockCommand {

    abstract List<String> lines(LockView view);

    @Override
    final int run(LeaderCalls leader) throws InterruptedException {
        LockView view = LockView.fetchWithStoredState(leader, cluster.adminSecretIfAny(), name);
        output.print(view.json(), lines(view));
        return ExitCode.OK;
    }
}

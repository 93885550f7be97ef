package io.raftlock.server.net;

import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;

/** Requests with a number that become commands as they are. */
final class Numbered {
    private Numbered() {}

    static Command.Numbered command(Request request) {
        if (request instanceof Request.CancelAcquire cancel) {
            return new Command.CancelAcquire(
                    cancel.session(),
                    cancel.number(),
                    cancel.answeredUpTo(),
                    cancel.acquireNumber());
        }
        if (request instanceof Request.Release release) {
            return new Command.Release(
                    release.session(),
                    release.number(),
                    release.answeredUpTo(),
                    release.name(),
                    release.owner(),
                    release.token());
        }
        if (request instanceof Request.ExtendHold extend) {
            return new Command.ExtendHold(
                    extend.session(),
                    extend.number(),
                    extend.answeredUpTo(),
                    extend.name(),
                    extend.owner(),
                    extend.token(),
                    extend.holdMillis());
        }
        if (request instanceof Request.DetachHold detach) {
            return new Command.DetachHold(
                    detach.session(),
                    detach.number(),
                    detach.answeredUpTo(),
                    detach.name(),
                    detach.owner(),
                    detach.token(),
                    detach.reservedMillis(),
                    detach.secret());
        }
        if (request instanceof Request.TakeUp takeUp) {
            return new Command.TakeUp(
                    takeUp.session(),
                    takeUp.number(),
                    takeUp.answeredUpTo(),
                    takeUp.lock(),
                    takeUp.token(),
                    takeUp.secret());
        }
        if (request instanceof Request.CountDown down) {
            return new Command.CountDown(
                    down.session(),
                    down.number(),
                    down.answeredUpTo(),
                    down.name(),
                    down.count(),
                    down.by());
        }
        if (request instanceof Request.CountDownWithLifetime down) {
            return new Command.CountDown(
                    down.session(),
                    down.number(),
                    down.answeredUpTo(),
                    down.name(),
                    down.count(),
                    down.by(),
                    down.lifetimeMillis());
        }
        if (request instanceof Request.ResizeWithLifetime resize) {
            return new Command.ResizeSemaphore(
                    resize.session(),
                    resize.number(),
                    resize.answeredUpTo(),
                    resize.name(),
                    resize.permits(),
                    resize.lifetimeMillis());
        }
        if (request instanceof Request.Delete delete) {
            return new Command.Delete(
                    delete.session(),
                    delete.number(),
                    delete.answeredUpTo(),
                    delete.name(),
                    delete.of());
        }
        if (request instanceof Request.RenewTokens renew) {
            return new Command.RenewTokens(
                    renew.session(),
                    renew.number(),
                    renew.answeredUpTo(),
                    renew.name(),
                    renew.owner(),
                    renew.token());
        }
        Request.ResizeSemaphore resize = (Request.ResizeSemaphore) request;
        return new Command.ResizeSemaphore(
                resize.session(),
                resize.number(),
                resize.answeredUpTo(),
                resize.name(),
                resize.permits());
    }
}

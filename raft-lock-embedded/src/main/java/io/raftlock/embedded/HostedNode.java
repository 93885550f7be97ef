package io.raftlock.embedded;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.BiConsumer;

/** The node's own class of this name, which another class loader has. */
interface HostedNode {
    boolean isServing();

    String status();

    void close();

    /**
     * Starts a node.
     *
     * @param options by the keys of the configuration file
     * @param isTemporary whether its tokens start above those of all earlier clusters
     * @param failed told why the node has ended by itself
     * @throws EmbeddedNodeException if it cannot start
     */
    static HostedNode start(
            Map<String, String> options,
            boolean isTemporary,
            BiConsumer<String, Throwable> failed) {
        try {
            Class<?> type = Libraries.LOADER.loadClass("io.raftlock.host.HostedNode");
            Object node =
                    type.getMethod("start", Map.class, boolean.class, BiConsumer.class)
                            .invoke(null, options, isTemporary, failed);
            return (HostedNode)
                    Proxy.newProxyInstance(
                            HostedNode.class.getClassLoader(),
                            new Class<?>[] {HostedNode.class},
                            (proxy, method, arguments) ->
                                    type.getMethod(method.getName()).invoke(node));
        } catch (InvocationTargetException failure) {
            Throwable cause = failure.getTargetException();
            throw new EmbeddedNodeException(String.valueOf(cause.getMessage()), cause);
        } catch (ReflectiveOperationException mismatch) {
            throw new LinkageError("the node in this jar has a different version", mismatch);
        }
    }

    /** The libraries, loaded once for all nodes of the program. */
    final class Libraries {
        static final ClassLoader LOADER = NodeClassLoader.of(HostedNode.class.getClassLoader());

        private Libraries() {}
    }
}

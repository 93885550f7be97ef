package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns, once for each method, of a locked method that joins a transaction which has ended, as in a
 * listener after the commit. Spring has no callback late enough to release its lock.
 */
final class FinishedTransactionWarning {
    private static final Logger LOG = LoggerFactory.getLogger(FinishedTransactionWarning.class);

    private final Set<Method> warned = ConcurrentHashMap.newKeySet();

    void check(MethodInvocation invocation) {
        if (TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isSynchronizationActive()
                && writesInCallersTransaction(invocation)
                && warned.add(invocation.getMethod())) {
            LOG.warn(
                    "@Locked method {} joins a transaction that has ended, so its writes are"
                            + " committed after its lock is released, or never; give it"
                            + " @Transactional(propagation = REQUIRES_NEW)",
                    ClassUtils.getQualifiedMethodName(invocation.getMethod()));
        }
    }

    private static boolean writesInCallersTransaction(MethodInvocation invocation) {
        TransactionAttribute attribute = ReleaseAfterTransaction.attributeOf(invocation);
        return attribute != null
                && !attribute.isReadOnly()
                && attribute.getPropagationBehavior()
                        != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                && attribute.getPropagationBehavior()
                        != TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
    }
}

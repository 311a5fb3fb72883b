package dlab;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A CompletableFuture for a node's single thread. It never blocks, starts no thread and hides no exception. */
final class NodeFuture<T> extends CompletableFuture<T> {
    private final List<NodeFuture<?>> chainEnds; // the node's futures that may have no later stage
    private boolean observed;

    NodeFuture(List<NodeFuture<?>> chainEnds) {
        this.chainEnds = chainEnds;
    }

    /** Throws the exception of a future that has failed, unless a later stage or a caller has received it. */
    static void throwUnobserved(List<NodeFuture<?>> chainEnds) {
        List<NodeFuture<?>> all = new ArrayList<>(chainEnds);
        chainEnds.clear();
        for (NodeFuture<?> future : all) {
            if (!future.observed && !future.isDone()) {
                chainEnds.add(future);
            } else if (!future.observed && !future.isCancelled()) {
                future.join();
            }
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        NodeFuture<U> next = new NodeFuture<>(chainEnds);
        observed = true;
        chainEnds.add(next);
        return next;
    }

    /** thenCompose and thenCombine call this on the stage that they are given. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        observed = true;
        return this;
    }

    @Override
    public Executor defaultExecutor() {
        return Runnable::run;
    }

    @Override
    public T join() {
        requireDone();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        requireDone();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
        return get();
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException("this needs a thread. Use the timeout of node.rpc, or node.timer");
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return orTimeout(timeout, unit);
    }

    private void requireDone() {
        observed = true;
        if (!isDone()) {
            throw new IllegalStateException("a handler cannot wait for a future, because the reply is read only after "
                + "the handler returns. Use thenAccept or thenCompose");
        }
    }
}

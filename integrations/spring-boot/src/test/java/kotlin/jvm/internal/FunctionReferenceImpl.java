package kotlin.jvm.internal;

/** Stands in for the superclass of Kotlin's method references. */
public class FunctionReferenceImpl {
    protected final Object receiver;

    public FunctionReferenceImpl(Object receiver) {
        this.receiver = receiver;
    }
}

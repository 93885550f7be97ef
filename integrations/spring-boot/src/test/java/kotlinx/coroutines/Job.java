package kotlinx.coroutines;

/** Stands in for the type of that name, since the tests run without Kotlin. */
public interface Job {}

import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.ReentrantLock;

/** Holds known locks for the sample dumps, and writes the JMX form to the file in args[0]. */
public class Locks {
    static final Object monitor = new Object(), left = new Object(), right = new Object(), signal = new Object();
    static final ReentrantLock lock = new ReentrantLock();
    static final CountDownLatch both = new CountDownLatch(2);

    interface Task { void run() throws Exception; }

    static void start(String name, Task task) throws Exception {
        new Thread(() -> { try { task.run(); } catch (Exception e) { throw new RuntimeException(e); } }, name).start();
        Thread.sleep(100);
    }

    static void append() throws Exception { synchronized (monitor) { Thread.sleep(600_000); } }
    static void complete() throws Exception { lock.lock(); Thread.sleep(600_000); }
    static void cross(Object a, Object b) throws Exception { synchronized (a) { both.countDown(); both.await(); synchronized (b) { b.notify(); } } }

    public static void main(String[] args) throws Exception {
        BlockingQueue<Object> work = new LinkedBlockingQueue<>();
        for (int i = 0; i < 5; i++) start("writer-" + i, Locks::append);
        for (int i = 0; i < 4; i++) start("completer-" + i, Locks::complete);
        for (int i = 0; i < 3; i++) start("idle-" + i, work::take);
        for (int i = 0; i < 2; i++) start("sleeper-" + i, () -> { synchronized (signal) { signal.wait(); } });
        start("left", () -> cross(left, right));
        start("right", () -> cross(right, left));
        System.gc();
        StringBuilder text = new StringBuilder();
        for (Object info : ManagementFactory.getThreadMXBean().dumpAllThreads(true, true)) text.append(info);
        Files.writeString(Path.of(args[0]), text);
    }
}

package terrane.e2e;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.IntegerValue;
import com.sun.jdi.Method;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Throws an `Error` into threads of another JVM, as its debugger. So the product needs no switch
/// for it.
final class ErrorInjector {
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

    private final VirtualMachine vm;

    private ErrorInjector(VirtualMachine vm) {
        this.vm = vm;
    }

    /// The options with which the other JVM must start. A virtual thread that is held keeps its
    /// carrier, so there must be many.
    static String[] options(int port) {
        return new String[] {
            "-Djdk.virtualThreadScheduler.parallelism=128",
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,includevirtualthreads=y,"
                    + "address=127.0.0.1:"
                    + port
        };
    }

    static ErrorInjector attach(int port) throws Exception {
        var connector =
                Bootstrap.virtualMachineManager().attachingConnectors().stream()
                        .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                        .findFirst()
                        .orElseThrow();
        var arguments = connector.defaultArguments();
        Objects.requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
        Objects.requireNonNull(arguments.get("port")).setValue(Integer.toString(port));
        return new ErrorInjector(connector.attach(arguments));
    }

    List<ThreadReference> threads() {
        return vm.allThreads();
    }

    /// Throws the error where the thread waits, and returns once the thread is about to halt the
    /// JVM with exit code 1. It stays there until [#release], so that the next thread can be tried.
    ///
    /// @throws AssertionError if the thread does not come that far
    void kill(ThreadReference thread) throws Exception {
        // An interrupt has a waiting thread make an exception. The error takes its place.
        var making = method("java.lang.Throwable", "fillInStackTrace", "()Ljava/lang/Throwable;");
        killAt(thread, making, thread::interrupt);
    }

    /// Has a waiting thread go on.
    interface Wakeup {
        void run() throws Exception;
    }

    /// As [#kill], when the thread enters this method.
    void killAt(ThreadReference thread, Method method, Wakeup wakeup) throws Exception {
        var reached = breakpoint(method, thread);
        wakeup.run();
        var stopped = await(reached);
        var halting = breakpoint(method("java.lang.Runtime", "halt", "(I)V"), thread);
        thread.stop(newError(thread));
        stopped.resume();
        var _ = await(halting);
        var status = (IntegerValue) thread.frame(0).getArgumentValues().getFirst();
        if (status.value() != 1) {
            throw new AssertionError("the thread halts with exit code " + status);
        }
    }

    /// Lets a thread halt the JVM. It must not be one that was interrupted: the JVM's debugging
    /// agent crashes then.
    void release(ThreadReference thread) {
        try {
            thread.resume();
        } catch (VMDisconnectedException e) {
            // The JVM has halted before it could reply.
        }
    }

    private ObjectReference newError(ThreadReference thread) throws Exception {
        var type = type("java.lang.Error");
        var error =
                type.newInstance(
                        thread,
                        type.concreteMethodByName("<init>", "()V"),
                        List.of(),
                        ClassType.INVOKE_SINGLE_THREADED);
        error.disableCollection();
        return error;
    }

    private ClassType type(String name) {
        return (ClassType) vm.classesByName(name).getFirst();
    }

    Method method(String type, String name, String signature) {
        return type(type).concreteMethodByName(name, signature);
    }

    private BreakpointRequest breakpoint(Method method, ThreadReference thread) {
        var request = vm.eventRequestManager().createBreakpointRequest(method.location());
        request.addThreadFilter(thread);
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
        return request;
    }

    private EventSet await(BreakpointRequest request) throws InterruptedException {
        try {
            while (true) {
                var events = vm.eventQueue().remove(EVENT_TIMEOUT.toMillis());
                if (events == null) {
                    throw new AssertionError(
                            "the thread did not reach " + request.location().method());
                }
                if (events.stream()
                        .anyMatch(event ->
                                event instanceof BreakpointEvent
                                        && event.request().equals(request))) {
                    return events;
                }
                events.resume();
            }
        } finally {
            vm.eventRequestManager().deleteEventRequest(request);
        }
    }
}

//! One thread, independent of the dump's format, and what it is doing.

use super::Stack;
use super::borrowers::find_borrow_frame;
use crate::input::text::{contains_any, copy_field};
use serde::Serialize;
use std::sync::Arc;

/// `java.lang.Thread.State`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum ThreadState {
    New,
    Runnable,
    Blocked,
    Waiting,
    TimedWaiting,
    Terminated,
    #[default]
    Unknown,
}

impl ThreadState {
    /// Also accepts the abbreviations of OpenJ9.
    pub(super) fn parse(word: &str) -> Option<Self> {
        Some(match word {
            "NEW" => Self::New,
            "RUNNABLE" | "state:R" => Self::Runnable,
            "BLOCKED" | "state:B" => Self::Blocked,
            "WAITING" | "state:CW" | "state:P" => Self::Waiting,
            "TIMED_WAITING" => Self::TimedWaiting,
            "TERMINATED" => Self::Terminated,
            _ => return None,
        })
    }
}

/// The JVM's state does not separate a thread that is held up from one that has nothing to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    /// Held up by a lock, a full queue, or a connection or object pool.
    Waiting,
    Running,
    /// Sleeping, or waiting for work or a signal.
    Idle,
    #[default]
    Unknown,
}

#[derive(Debug, Default)]
pub(super) struct Thread {
    pub name: String,
    pub id: Option<u64>,
    pub line: u32,
    pub state: ThreadState,
    pub stack: Stack,
    /// See [`Frames::sources`](super::Frames::sources).
    pub sources: Arc<str>,
    pub wait: Option<Box<Wait>>,
    pub held: Vec<HeldLock>,
    /// Its lines are mixed with other output, so its locks may belong to another thread.
    pub is_doubtful: bool,
    pub activity: Activity,
    pub is_on_full_queue: bool,
}

/// A lock that the dump lists as held.
#[derive(Debug)]
pub(super) struct HeldLock {
    pub id: String,
    /// The frame that took it, which only monitors reveal.
    pub frame: Option<String>,
}

/// The object that a thread is blocked, parked or waiting on.
#[derive(Debug)]
pub(super) struct Wait {
    pub id: String,
    pub class: String,
    /// Only the JMX forms name the holder beside the waiter.
    pub owner: Option<String>,
    /// The JSON of JDK 26 gives the holder's thread ID instead.
    pub owner_id: Option<u64>,
    /// The dump says that the thread is trying to lock the object.
    pub is_acquiring: bool,
}

impl Wait {
    /// `id` may have the form `class@hash`.
    pub fn new(id: &str, class: Option<&str>, is_acquiring: bool) -> Box<Self> {
        let class = class.or_else(|| Some(id.split_once('@')?.0)).unwrap_or_default();
        Box::new(Self {
            id: copy_field(id),
            class: copy_field(class),
            owner: None,
            owner_id: None,
            is_acquiring,
        })
    }

    /// Conditions, latches and futures also park threads, but nobody holds them.
    fn is_lock(&self) -> bool {
        !self.class.contains("Condition")
            && (self.is_acquiring
                || self.owner.is_some()
                || self.owner_id.is_some()
                || self.class.contains("Lock"))
    }
}

/// The blocking library call at the top of a stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Call {
    AwaitWork,
    PutIntoFullQueue,
    /// Waits for a connection or object pool.
    Borrow {
        is_object_wait: bool,
    },
    ObjectWait,
    Lock,
    Other,
}

impl Call {
    pub fn identify(stack: &Stack) -> Self {
        const POLLS: &[&str] = &[
            "EPoll.wait",
            "epollWait",
            "KQueue.poll",
            "kevent",
            "SubSelector.poll0",
            "waitForReferencePendingList",
        ];
        const AWAITS: &[&str] = &[
            "BlockingQueue.take",
            "BlockingQueue.poll",
            "BlockingDeque.take",
            "DelayQueue.take",
            "DelayQueue.poll",
            "Executor.getTask",
            "ServerSocket.accept",
            "ServerSocketChannelImpl.accept",
            "WatchService.poll",
        ];
        let top = stack.frames().next().unwrap_or_default();
        let is_in = |names: &[&str]| stack.library_frames().any(|frame| contains_any(frame, names));
        let is_object_wait = top.starts_with("java.lang.Object.wait");
        if find_borrow_frame(stack.frames()).is_some() {
            Self::Borrow { is_object_wait }
        } else if contains_any(top, POLLS) || is_in(AWAITS) {
            Self::AwaitWork
        } else if is_object_wait {
            Self::ObjectWait
        } else if is_in(&["Queue.put", "Queue.offer", "Deque.put"])
            && is_in(&["ConditionObject.await"])
        {
            Self::PutIntoFullQueue
        } else if is_in(&["Lock.lock", "Lock.tryLock"]) && is_in(&[".park"]) {
            Self::Lock
        } else {
            Self::Other
        }
    }
}

impl Thread {
    /// Sets the activity, and keeps `wait` only if the thread is contending for a lock.
    pub fn classify(&mut self, call: Call) {
        let is_blocked = self.state == ThreadState::Blocked;
        let is_object_wait =
            matches!(call, Call::ObjectWait | Call::Borrow { is_object_wait: true });
        if let Some(wait) = &self.wait {
            // `Object.wait` releases its monitor, but dumps still list it as locked.
            self.held.retain(|lock| lock.id != wait.id);
        } else if is_object_wait && !self.held.is_empty() {
            // Compiled code may not name the monitor. It is the one that was locked last.
            self.wait = Some(Wait::new(&self.held.remove(0).id, None, false));
        }
        self.wait = self.wait.take().filter(|wait| match call {
            Call::AwaitWork => false,
            _ if is_object_wait => is_blocked,
            _ => is_blocked || wait.is_lock(),
        });
        self.is_on_full_queue = call == Call::PutIntoFullQueue;
        self.activity = match (call, self.state) {
            _ if self.wait.is_some() => Activity::Waiting,
            (Call::Borrow { .. }, _) => Activity::Waiting,
            // It has just got its monitor, and the JVM has not updated the state yet.
            (_, ThreadState::Blocked) if !self.held.is_empty() => Activity::Running,
            (Call::AwaitWork, _) => Activity::Idle,
            (Call::PutIntoFullQueue | Call::Lock, _) | (_, ThreadState::Blocked) => {
                Activity::Waiting
            }
            (_, ThreadState::Unknown) => Activity::Unknown,
            (_, ThreadState::Runnable) if !self.stack.0.is_empty() => Activity::Running,
            _ => Activity::Idle,
        };
    }
}

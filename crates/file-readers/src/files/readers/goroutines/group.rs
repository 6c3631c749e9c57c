//! Goroutines with identical stacks, and what they wait for.

use crate::files::readers::thread_dump::Activity;
use crate::input::text::{before, contains_any, starts_with_any};
use evidence::display::format_count;
use serde::Serialize;
use std::fmt;

/// A module's name need not contain a dot, so the standard library is recognized by its packages.
const STANDARD_PACKAGES: &[&str] = &[
    "archive",
    "bufio",
    "bytes",
    "cmp",
    "compress",
    "container",
    "context",
    "crypto",
    "database",
    "encoding",
    "errors",
    "expvar",
    "flag",
    "fmt",
    "hash",
    "html",
    "internal",
    "io",
    "iter",
    "log",
    "maps",
    "math",
    "mime",
    "net",
    "os",
    "panic",
    "path",
    "reflect",
    "regexp",
    "runtime",
    "slices",
    "sort",
    "strconv",
    "strings",
    "sync",
    "syscall",
    "testing",
    "text",
    "time",
    "unicode",
    "unique",
    "vendor",
];
/// Libraries that panic on behalf of their caller.
const LOGGERS: &[&str] =
    &["go.uber.org/zap", "github.com/sirupsen/logrus", "github.com/rs/zerolog", "k8s.io/klog"];

/// The functions that reveal a state which `debug=1` omits, and Go before 1.20 calls `semacquire`.
const STATES_BY_FUNCTION: &[(&str, &str)] = &[
    ("sync.(*RWMutex).RLock", "sync.RWMutex.RLock"),
    ("sync.(*RWMutex).Lock", "sync.RWMutex.Lock"),
    ("sync.(*Mutex).Lock", "sync.Mutex.Lock"),
    ("sync.(*WaitGroup).Wait", "sync.WaitGroup.Wait"),
    ("sync.(*Cond).Wait", "sync.Cond.Wait"),
    ("internal/poll.runtime_pollWait", "IO wait"),
    ("time.Sleep", "sleep"),
];
const NOT_STATED: &str = "not stated";

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Frame {
    /// With the package's import path.
    pub function: String,
    pub file: String,
    pub line: u32,
}

impl Frame {
    /// Drops the folders: `example.com/shop/cart.(*Cart).Add` becomes `cart.(*Cart).Add`.
    pub fn shorten(&self) -> &str {
        self.function.rsplit('/').next().unwrap_or_default()
    }

    pub fn locate(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }

    pub(crate) fn is_standard(&self) -> bool {
        let top = before(&self.function, "/");
        let has_folders = top.len() < self.function.len();
        STANDARD_PACKAGES.contains(&if has_folders { top } else { before(top, ".") })
    }

    pub fn is_panic(&self) -> bool {
        matches!(self.function.as_str(), "panic" | "runtime.gopanic")
    }

    /// Whether only SIGQUIT and `GOTRACEBACK=system` print it.
    pub fn is_hidden(&self) -> bool {
        self.function.starts_with("runtime.") || self.function.contains(".gowrap")
    }
}

impl fmt::Display for Frame {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} ({})", self.shorten(), self.locate())
    }
}

#[derive(Debug, Serialize)]
pub(super) struct StackGroup {
    pub goroutines: usize,
    /// The runtime's wait reason, such as `chan receive`.
    pub state: String,
    pub activity: Activity,
    /// The runtime states waits of a minute or more.
    pub shortest_minutes: Option<u32>,
    pub longest_minutes: Option<u32>,
    /// The first of the goroutines; `debug=1` prints none.
    pub ids: Vec<u64>,
    /// The line of the first goroutine.
    pub line: u32,
    /// Innermost first.
    pub frames: Vec<Frame>,
    pub created_by: Option<String>,
}

impl StackGroup {
    /// The innermost frame outside the standard library, or else the innermost of all.
    pub(crate) fn find_application_frame(&self) -> Option<&Frame> {
        let is_running = self.state == "running";
        find_application_frame(if is_running { skip_panics(&self.frames) } else { &self.frames })
    }

    pub(crate) fn name_function(&self) -> &str {
        self.find_application_frame().map_or("an unknown function", Frame::shorten)
    }

    /// Such as `9 minutes` or `up to 9 minutes`.
    pub(crate) fn describe_duration(&self) -> Option<String> {
        let bound = if self.shortest_minutes == self.longest_minutes { "" } else { "up to " };
        Some(format!("{bound}{}", format_count(self.longest_minutes?, "minute")))
    }

    pub fn describe(&self) -> String {
        let (count, function) = (self.goroutines, self.name_function());
        let conjugate = |one, several| if count == 1 { one } else { several };
        match (name_obstacle(&self.state, &self.frames), self.describe_duration()) {
            (Some(obstacle), Some(duration)) => {
                let verb = conjugate("has", "have");
                format!("{count} {verb} waited {duration} {obstacle} in {function}.")
            }
            (Some(obstacle), None) => {
                format!("{count} {} {obstacle} in {function}.", conjugate("waits", "wait"))
            }
            (None, _) if self.state == NOT_STATED => format!("{count} are in {function}."),
            (None, _) => format!("{count} are in {function} ({}).", self.state),
        }
    }
}

pub(super) fn find_application_frame(frames: &[Frame]) -> Option<&Frame> {
    let is_own =
        |frame: &&Frame| !frame.is_standard() && !starts_with_any(&frame.function, LOGGERS);
    frames.iter().find(is_own).or(frames.first())
}

/// The frames that led to the first panic. Those above it are deferred functions, which may have
/// recovered and panicked again.
pub(super) fn skip_panics(frames: &[Frame]) -> &[Frame] {
    frames.rsplit(Frame::is_panic).next().unwrap_or(frames)
}

/// `printed` is empty for `debug=1`.
pub(super) fn infer_state<'a>(printed: &'a str, frames: &[Frame]) -> &'a str {
    if !matches!(printed, "" | "semacquire") {
        return printed;
    }
    let calls = || frames.iter().take_while(|frame| frame.is_standard());
    let is_parked = frames.first().is_some_and(|frame| {
        frame.function.contains(".runtime_") || frame.function == "time.Sleep"
    });
    let known = STATES_BY_FUNCTION
        .iter()
        .find(|(function, _)| is_parked && calls().any(|frame| frame.function == *function));
    known.map_or(if printed.is_empty() { NOT_STATED } else { printed }, |(_, state)| state)
}

pub(super) fn classify(state: &str, frames: &[Frame]) -> Activity {
    let awaits_signal = frames.first().is_some_and(|it| it.function == "os/signal.signal_recv");
    match state {
        _ if name_obstacle(state, frames).is_some() => Activity::Waiting,
        "running" | "runnable" | "syscall" if !awaits_signal => Activity::Running,
        NOT_STATED => Activity::Unknown,
        _ => Activity::Idle,
    }
}

/// What holds a goroutine up. Receiving and selecting are also how it waits for work.
fn name_obstacle(state: &str, frames: &[Frame]) -> Option<&'static str> {
    let is_borrowing = frames.first().is_some_and(|it| it.function == "database/sql.(*DB).conn");
    if state.contains("Mutex.") {
        Some("for a mutex")
    } else if contains_any(state, &["(nil chan)", "(leaked)"]) {
        Some("forever")
    } else if state.starts_with("chan send") {
        Some("to send on a channel")
    } else if is_borrowing && starts_with_any(state, &["select", NOT_STATED]) {
        Some("for a database connection")
    } else {
        None
    }
}

//! Parses single lines of the text formats: HotSpot, its debugger (`jstack -F` and `jhsdb`),
//! `Thread.dump_to_file`, JMX, IDEs and OpenJ9.

use super::ThreadState;
use super::thread::Wait;
use crate::input::text::{after, before, copy_field, starts_with_any};

const FORCED_STATE: &str = "(state = ";

pub(super) struct Header<'a> {
    pub name: &'a str,
    pub id: Option<u64>,
    /// The text after the name.
    pub details: &'a str,
}

impl<'a> Header<'a> {
    pub fn parse(line: &'a str) -> Option<Self> {
        // `Thread.dump_to_file` writes `#31 "name" WAITING`.
        if let Some(rest) = line.strip_prefix('#') {
            let (id, rest) = rest.split_once(" \"")?;
            let (name, details) = rest.rsplit_once('"')?;
            return Some(Self { name, id: Some(id.parse().ok()?), details });
        }
        // `jstack -F` writes `Thread 5120: (state = BLOCKED)`.
        if let Some(rest) = line.strip_prefix("Thread ") {
            let (id, details) = rest.split_once(": ")?;
            let id = id.trim_start_matches("t@").parse().ok()?;
            let header = Self { name: before(line, ":"), id: Some(id), details };
            return header.is_forced().then_some(header);
        }
        // A name may contain quotes, so it ends at the first one that known details follow.
        let rest = line.strip_prefix('"')?;
        memchr::memchr_iter(b'"', rest.as_bytes()).find_map(|end| {
            let (name, details) = (rest.get(..end)?, rest.get(end + 1..)?);
            starts_details(details).then(|| Self { name, id: find_id(details), details })
        })
    }

    /// Whether `jstack -F` printed it. There, `BLOCKED` means only that the thread is not running.
    pub(crate) fn is_forced(&self) -> bool {
        self.details.starts_with(FORCED_STATE)
    }

    /// Whether it cannot be a row of a log or table that starts with a quoted column.
    pub(crate) fn is_unmistakable(&self) -> bool {
        let has = |key| self.details.contains(key);
        self.is_forced()
            || has("tid=0x") && (has("prio=") || has("nid="))
            || has("- Thread t@")
            || has("J9VMThread")
            || has(" Id=") && self.find_state() != ThreadState::Unknown
    }

    /// JVM-internal threads have no Java priority.
    pub(crate) fn is_vm_thread(&self) -> bool {
        self.details.trim_ascii_start().starts_with("os_prio=")
    }

    /// Whether HotSpot itself printed it. IDEs imitate the format with placeholder IDs.
    pub fn is_native(&self) -> bool {
        after(self.details, "nid=").is_some_and(|id| !starts_with_any(id, &["NA", "0x0 "]))
    }

    /// The state, for formats and excerpts without a line of its own for it.
    pub(crate) fn find_state(&self) -> ThreadState {
        const PHRASES: [(&str, ThreadState); 4] = [
            ("waiting on condition", ThreadState::Waiting),
            ("runnable", ThreadState::Runnable),
            ("waiting for monitor entry", ThreadState::Blocked),
            ("in Object.wait()", ThreadState::Waiting),
        ];
        if let Some(state) = self.details.strip_prefix(FORCED_STATE) {
            return if state.starts_with("IN_") {
                ThreadState::Runnable
            } else {
                ThreadState::Unknown
            };
        }
        let own = before(self.details, "\"");
        let described = PHRASES.iter().find(|(phrase, _)| own.contains(phrase)).map(|it| it.1);
        described
            .or_else(|| own.split([' ', '=', ',']).find_map(ThreadState::parse))
            .unwrap_or_default()
    }

    /// Reads the JMX form `BLOCKED on a.B@2a owned by "other"`.
    pub(crate) fn find_wait(&self) -> Option<Box<Wait>> {
        self.details.contains('@').then(|| parse_wait(after(self.details, " on ")?, false))?
    }
}

fn starts_details(text: &str) -> bool {
    const KEYS: &[&str] = &[
        "prio=",
        "os_prio=",
        "tid=",
        "nid=",
        "Id=",
        "id=",
        "ID=",
        "- Thread t@",
        "J9VMThread",
        "daemon ",
        "virtual ",
    ];
    let rest = text.trim_ascii_start();
    rest.len() < text.len()
        && (rest.strip_prefix('#').is_some_and(|id| id.starts_with(|ch: char| ch.is_ascii_digit()))
            || starts_with_any(rest, KEYS))
}

fn find_id(details: &str) -> Option<u64> {
    let mut words = before(details, "\"").split_ascii_whitespace();
    words.find_map(|word| {
        ["#", "Id=", "id=", "ID=", "t@"].iter().find_map(|key| word.strip_prefix(key))?.parse().ok()
    })
}

/// A line below a thread's header.
pub(super) enum Detail<'a> {
    Frame(&'a str),
    State(ThreadState),
    Waits(Box<Wait>),
    Holds(&'a str),
    /// The heading of the `java.util.concurrent` locks that a thread holds.
    Synchronizers,
    /// The rest of the stack was not printed.
    Ellipsis,
    /// Part of the format, but of no use to the analysis.
    Other,
}

impl<'a> Detail<'a> {
    pub fn parse(line: &'a str) -> Option<Self> {
        const OTHERS: &[&str] = &[
            "No compile task",
            "Compiling:",
            "Carrying virtual",
            "Mounted virtual",
            "eliminated",
            "lock is eliminated",
            "blocks ",
            "owned by",
            "CPU time:",
            "JavaThread state:",
        ];
        if let Some(frame) = line.strip_prefix("at ") {
            return Some(Self::Frame(frame));
        }
        if let Some(state) = line.strip_prefix("java.lang.Thread.State:") {
            let state = state.split_ascii_whitespace().next().and_then(ThreadState::parse);
            return Some(state.map_or(Self::Other, Self::State));
        }
        // Issue trackers turn the dash into a bullet, or drop it.
        let item = line.trim_start_matches(['-', '*', '\u{2022}', '\u{2013}', ' ', '\t']);
        if starts_with_any(item, &["Locked ownable", "Locked synchronizers", "Number of locked"]) {
            Some(Self::Synchronizers)
        } else if item == "None" || starts_with_any(item, OTHERS) {
            Some(Self::Other)
        } else if line == "..." {
            Some(Self::Ellipsis)
        } else if is_debugger_frame(item) {
            Some(Self::Frame(item))
        } else if is_bare_frame(line) {
            Some(Self::Frame(line))
        } else {
            Self::parse_lock_item(item, item.len() < line.len())
        }
    }

    fn parse_lock_item(item: &'a str, has_bullet: bool) -> Option<Self> {
        /// Each phrase, and whether it means that the thread is acquiring the lock.
        const WAITS: [(&str, bool); 9] = [
            ("parking to wait for", false),
            ("waiting to lock", true),
            ("waiting on", false),
            ("waiting to re-lock in wait()", false),
            ("blocked on", true),
            ("on ", false),
            ("Blocked on:", true),
            ("Parked on:", false),
            ("Waiting on:", false),
        ];
        if let Some(class) = item.strip_prefix("waiting on the Class initialization monitor for ") {
            return Some(Self::Waits(Wait::new(class, Some("class initialization"), true)));
        }
        if let Some((rest, is_acquiring)) =
            WAITS.iter().find_map(|(phrase, flag)| Some((item.strip_prefix(phrase)?, *flag)))
        {
            return Some(parse_wait(rest, is_acquiring).map_or(Self::Other, Self::Waits));
        }
        // IntelliJ's debugger.
        if let Some(rest) = item.strip_prefix("waiting for ") {
            let (owner, lock) = rest.split_once(" to release lock on ")?;
            let mut wait = parse_wait(lock, true)?;
            wait.owner = Some(copy_field(owner));
            return Some(Self::Waits(wait));
        }
        let held =
            ["locked", "Locked", "(entered lock:"].iter().find_map(|it| item.strip_prefix(it));
        let held = held.or((has_bullet || item.starts_with("<0x")).then_some(item))?;
        parse_lock(held).map(|(id, _)| Self::Holds(id))
    }
}

/// A frame such as `a.B.run() @bci=11, line=7 (Compiled frame)`.
pub(super) fn is_debugger_frame(text: &str) -> bool {
    text.contains(") @bci=")
}

/// JDK 21's `Thread.dump_to_file` and hot threads print frames without `at`.
pub(crate) fn is_bare_frame(line: &str) -> bool {
    let name = before(line, "(");
    line.ends_with(')') && !name.contains(' ') && name.contains('.')
}

/// Returns the ID and class in `<0x7f> (a a.B)`, `<a.B@7f>` or `a.B@7f`.
fn parse_lock(text: &str) -> Option<(&str, Option<&str>)> {
    let text = text.trim_ascii_start().trim_start_matches("lock=");
    let Some(rest) = text.strip_prefix('<') else {
        return text.split([' ', ',']).next().filter(|id| id.contains('@')).map(|id| (id, None));
    };
    // `<no object reference available>` and `<unknown>` are not IDs.
    let (id, rest) =
        rest.split_once('>').filter(|(id, _)| !id.contains(' ') && *id != "unknown")?;
    Some((id, after(rest, "(a ").map(|class| before(class, ")"))))
}

fn parse_wait(text: &str, is_acquiring: bool) -> Option<Box<Wait>> {
    let (id, class) = parse_lock(text)?;
    let mut wait = Wait::new(id, class, is_acquiring);
    let owner = text.split_once('"').and_then(|(_, rest)| rest.rsplit_once('"'));
    wait.owner = owner.map(|(name, _)| copy_field(name));
    Some(wait)
}

/// Splits a line of an OpenJ9 javacore into a tag such as `3XMTHREADINFO` and its text.
pub(super) fn split_javacore_tag(line: &str) -> Option<(&str, &str)> {
    let is_tagged =
        matches!(line.as_bytes(), [b'0'..=b'5', b'A'..=b'Z', b'A'..=b'Z', b'A'..=b'Z', ..])
            || line.starts_with("NULL");
    is_tagged
        .then(|| line.split_once(' ').map_or((line, ""), |(tag, text)| (tag, text.trim_start())))
}

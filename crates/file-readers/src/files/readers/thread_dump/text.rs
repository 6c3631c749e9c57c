//! Splits text into dumps and threads, passing over log lines in between.

use super::collector::Collector;
use super::stack::{Frames, is_wait_frame};
use super::syntax::{Detail, Header, is_debugger_frame, split_javacore_tag};
use super::thread::{HeldLock, Thread};
use super::{Deadlock, OUTSIDE_DUMP, TITLE, ThreadState};
use crate::files::readers::gc_log::is_heap_summary;
use crate::input::text::{after, before, copy_field, starts_with_any};
use crate::input::{Line, LineResult};
use evidence::time::Micros;
use std::collections::HashSet;

const DEADLOCK_TITLE: &str = "Found one Java-level deadlock";
/// Bounds the locks of one thread, the deadlocks of one dump and the threads of one deadlock.
const MAX_LIST_LENGTH: usize = 200;
/// How many lines a dump's time may be above its first line.
const MAX_TIME_DISTANCE: u32 = 5;

/// Whether the lines contain a thread dump, or a failed attempt to take one.
pub(super) fn detect<'a>(mut lines: impl Iterator<Item = &'a str>) -> bool {
    let mut is_below_header = false;
    lines.any(|line| {
        let header = Header::parse(line);
        let starts_stack = std::mem::replace(&mut is_below_header, header.is_some())
            && Detail::parse(line).is_some();
        starts_stack
            || starts_with_any(line, &[TITLE, DEADLOCK_TITLE, "3XMTHREADINFO", "1TISIGINFO"])
            || line.ends_with("Exception: Unknown diagnostic command")
            || header.is_some_and(|header| header.is_unmistakable())
    })
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Part {
    #[default]
    Outside,
    Threads,
    /// After the last thread.
    Trailer,
    DeadlockCycle,
    /// Repeats the threads of a deadlock.
    DeadlockStacks,
}

/// How far the current dump has been read.
#[derive(Default)]
struct Progress {
    part: Part,
    has_title: bool,
    has_trailer: bool,
    /// HotSpot's own dumps always have a title and a trailer.
    is_native: bool,
    /// Its debugger prints neither.
    is_from_debugger: bool,
    ends_mid_frame: bool,
    ids: HashSet<u64>,
}

pub(super) struct Parser<'a> {
    collector: &'a mut Collector,
    progress: Progress,
    thread: Option<Thread>,
    frames: Frames,
    has_state_line: bool,
    is_below_stack: bool,
    /// Frames now belong to a logged exception.
    is_in_exception: bool,
    /// The last line that held only a time.
    time: Option<(u32, Micros)>,
    /// The first line of a header whose name contains a line break.
    partial_header: Option<String>,
    /// A javacore prints the current thread twice.
    is_in_repeated_thread: bool,
}

impl<'a> Parser<'a> {
    pub fn new(collector: &'a mut Collector) -> Self {
        Self {
            collector,
            progress: Progress::default(),
            thread: None,
            frames: Frames::default(),
            has_state_line: false,
            is_below_stack: false,
            is_in_exception: false,
            time: None,
            partial_header: None,
            is_in_repeated_thread: false,
        }
    }

    pub fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        let text = line.content().trim_ascii();
        if text.is_empty() {
            return Ok(());
        }
        if let Some((tag, text)) = split_javacore_tag(text) {
            return self.read_javacore_line(line, tag, text);
        }
        let start = self.partial_header.take().filter(|_| !text.starts_with('"'));
        let header =
            start.map(|start| format!("{start} {text}")).filter(|it| Header::parse(it).is_some());
        self.read_text(line, header.as_deref().unwrap_or(text))
    }

    fn read_text(&mut self, line: &Line<'_>, text: &str) -> LineResult {
        if let Some(header) = Header::parse(text) {
            self.start_thread(line, &header);
            Ok(())
        } else if let Some(detail) = self.thread.as_ref().and_then(|_| Detail::parse(text)) {
            self.add_detail(detail)
        } else if self.read_structure(line, text) || self.read_deadlock(text) {
            Ok(())
        } else {
            self.read_foreign(line, text)
        }
    }

    fn read_javacore_line(&mut self, line: &Line<'_>, tag: &str, text: &str) -> LineResult {
        match tag {
            "1TISIGINFO" => self.start_dump(line),
            "1TIDATETIME" => {
                let time = line.times.parse(&text.replace(" at ", " ")).map(|(at, _)| at);
                self.collector.current.dump.taken_at = time;
            }
            "1XMCURTHDINFO" | "1XMTHDINFO" => self.is_in_repeated_thread = tag == "1XMCURTHDINFO",
            _ if self.is_in_repeated_thread => {}
            "4XESTACKTRACE" => return self.read_text(line, &text.replace('/', ".")),
            "3XMTHREADINFO" if !text.starts_with('"') => self.finish_thread(),
            "3XMTHREADINFO" | "3XMTHREADBLOCK" | "5XESTACKTRACE" => {
                return self.read_text(line, text);
            }
            "NULL" | "0SECTION" => {}
            _ if matches!(tag.get(1..3), Some("XM" | "XE")) => {}
            _ => return Err("in other sections of the javacore"),
        }
        Ok(())
    }

    /// Reads the lines around the threads. Returns `false` for any other line.
    fn read_structure(&mut self, line: &Line<'_>, text: &str) -> bool {
        const DEBUGGER: &[&str] = &[
            "Debugger attached",
            "Server compiler detected",
            "Client compiler detected",
            "Deadlock Detection:",
            "No deadlocks found",
        ];
        if starts_with_any(text, &["Attaching to process ID ", "Attaching to core "]) {
            self.start_dump(line);
        } else if let Some(jvm) = text.strip_prefix("JVM version is ") {
            self.collector.current.dump.jvm = Some(copy_field(jvm));
        } else if starts_with_any(text, DEBUGGER) {
            return true;
        } else if let Some(jvm) = text.strip_prefix(TITLE) {
            self.start_dump(line);
            self.progress.has_title = true;
            self.collector.current.dump.jvm =
                Some(copy_field(jvm.trim_matches([' ', ':']))).filter(|jvm| !jvm.is_empty());
        } else if text.starts_with("JNI global ref") {
            self.finish_thread();
            (self.progress.part, self.progress.has_trailer) = (Part::Trailer, true);
        } else if starts_with_any(
            text,
            &["0x", "Threads class SMR", "_java_thread_list", "_to_delete_list", "}"],
        ) {
            return self.progress.part == Part::Threads;
        } else if let Some((at, "")) = (text.len() < 40).then(|| line.times.parse(text)).flatten() {
            self.time = Some((line.number, at));
        } else {
            // jcmd starts with the process ID and, in some formats, the Java version.
            let is_preamble = text.starts_with(|ch: char| ch.is_ascii_digit())
                && text.len() < 40
                && !text.contains(' ');
            return is_preamble
                || self.progress.part == Part::Trailer && is_heap_summary(line.content());
        }
        true
    }

    /// Reads the JVM's own deadlock report. Returns `false` for any other line.
    fn read_deadlock(&mut self, text: &str) -> bool {
        if text.starts_with(DEADLOCK_TITLE)
            && self.collector.current.dump.deadlocks.len() < MAX_LIST_LENGTH
        {
            self.finish_thread();
            self.progress.part = Part::DeadlockCycle;
            self.collector
                .current
                .dump
                .deadlocks
                .push(Deadlock { threads: Vec::new(), reported_by_jvm: true });
        } else if !matches!(self.progress.part, Part::DeadlockCycle | Part::DeadlockStacks) {
            return false;
        } else if text.starts_with("Java stack information") {
            self.progress.part = Part::DeadlockStacks;
        } else if text.starts_with("Found a total of ") {
            // The debugger reports deadlocks before the threads.
            self.progress.part = Part::Threads;
        } else if text.starts_with("Found ") && text.contains("deadlock") {
            self.progress.part = Part::Trailer;
        } else if let Some(name) = after(text, "which is held by \"")
            && let Some(Deadlock { threads, .. }) = self.collector.current.dump.deadlocks.last_mut()
        {
            // The report may start at a thread that only waits behind the cycle, so take the holders.
            let name = copy_field(name.trim_end_matches('"'));
            if threads.len() < MAX_LIST_LENGTH && !threads.contains(&name) {
                threads.push(name);
                threads.sort();
            }
        } else {
            return starts_with_any(text, &["===", "\"", "waiting "])
                || Detail::parse(text).is_some();
        }
        true
    }

    fn read_foreign(&mut self, line: &Line<'_>, text: &str) -> LineResult {
        if text.starts_with('"') {
            // This is a header that was cut off, or that continues on the next line.
            self.finish_thread();
            self.partial_header = Some(copy_field(text));
        } else if let Some(header) = text
            .find('"')
            .and_then(|start| Header::parse(text.get(start..)?))
            .filter(|it| it.details.contains(" Id=") || it.is_native())
        {
            // A logger has put its prefix before the header.
            self.start_thread(line, &header);
            return Ok(());
        }
        let class = before(text, ":");
        self.is_in_exception |= class.ends_with("Exception") || class.ends_with("Error");
        Err(OUTSIDE_DUMP)
    }

    fn start_thread(&mut self, line: &Line<'_>, header: &Header<'_>) {
        self.finish_thread();
        // Without a title, only a repeated thread shows that the next dump has begun.
        let is_repeated =
            !self.progress.has_title && header.id.is_some_and(|id| self.progress.ids.contains(&id));
        if self.progress.part != Part::Threads || is_repeated {
            self.start_dump(line);
        }
        if !self.progress.has_title && !self.collector.is_full() {
            self.progress.ids.extend(header.id);
        }
        self.progress.is_native = self.progress.is_native || header.is_native();
        self.collector.current.omits_waits |= header.is_forced();
        if header.is_vm_thread() {
            self.collector.current.dump.vm_threads += 1;
            return;
        }
        self.thread = Some(Thread {
            name: copy_field(header.name),
            id: header.id,
            line: line.number,
            state: header.find_state(),
            wait: header.find_wait(),
            ..Thread::default()
        });
    }

    fn add_detail(&mut self, detail: Detail<'_>) -> LineResult {
        let thread = self.thread.as_mut().ok_or(OUTSIDE_DUMP)?;
        let is_complete = self.frames.names.ends_with("java.lang.Thread.run\n");
        match detail {
            Detail::Frame(_) if self.is_in_exception => {
                thread.is_doubtful |= !self.frames.names.ends_with(".run\n");
                return Err(OUTSIDE_DUMP);
            }
            Detail::Frame(frame) => {
                thread.is_doubtful |= is_complete && !frame.contains("run");
                self.progress.ends_mid_frame = !frame.ends_with([')', ']']);
                let is_top = self.frames.names.is_empty();
                self.frames.push(frame);
                if is_top && is_debugger_frame(frame) {
                    self.progress.is_from_debugger = true;
                    if thread.state == ThreadState::Unknown && is_wait_frame(&self.frames.names) {
                        thread.state = ThreadState::Waiting;
                    }
                }
            }
            Detail::State(state) => {
                thread.is_doubtful |= std::mem::replace(&mut self.has_state_line, true);
                thread.state = state;
            }
            Detail::Waits(wait) => match &thread.wait {
                // A JMX header has already named the lock, and its holder too.
                Some(known) => {
                    thread.is_doubtful |=
                        self.has_state_line && known.class == wait.class && known.id != wait.id
                }
                None => thread.wait = Some(wait),
            },
            Detail::Holds(id) if thread.held.len() < MAX_LIST_LENGTH => {
                let frame = self
                    .frames
                    .names
                    .lines()
                    .next_back()
                    .filter(|_| !self.is_below_stack)
                    .map(str::to_owned);
                thread.held.push(HeldLock { id: copy_field(id), frame });
            }
            Detail::Synchronizers => {
                self.collector.current.lists_synchronizers = true;
                self.is_below_stack = true;
            }
            Detail::Ellipsis => self.collector.current.cut_stacks += 1,
            Detail::Holds(_) | Detail::Other => {}
        }
        Ok(())
    }

    fn finish_thread(&mut self) {
        if let Some(thread) = self.thread.take() {
            self.collector.add_thread(thread, &self.frames);
        }
        self.frames.clear();
        (self.has_state_line, self.is_below_stack, self.is_in_exception) = (false, false, false);
    }

    fn start_dump(&mut self, line: &Line<'_>) {
        self.finish_dump();
        self.progress.part = Part::Threads;
        let above =
            self.time.take().filter(|(number, _)| line.number - number <= MAX_TIME_DISTANCE);
        // A collector's timestamp is better than the JVM's, which has no zone.
        let prefix = line.times.parse(before(line.text, "\"")).map(|(at, _)| at);
        let dump = &mut self.collector.current.dump;
        (dump.line, dump.taken_at) = (line.number, prefix.or(above.map(|(_, at)| at)));
    }

    pub(crate) fn finish_dump(&mut self) {
        self.finish_thread();
        let Progress {
            has_title, has_trailer, is_native, is_from_debugger, ends_mid_frame, ..
        } = std::mem::take(&mut self.progress);
        let current = &mut self.collector.current;
        current.dump.truncated |= match is_native && !is_from_debugger {
            true => !(has_title && has_trailer),
            false => ends_mid_frame && !has_trailer || has_title && current.threads.is_empty(),
        };
        self.collector.finish_dump();
    }
}

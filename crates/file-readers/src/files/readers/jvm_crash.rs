//! The header and the failing thread of a JVM crash log (`hs_err_pid*.log`).

mod clock;

use super::Reader;
use crate::files::report::{Content, Present, Section, row};
use crate::input::text::{after, before, copy_field, starts_with_any};
use crate::input::{Input, Line, LineResult, Sample};
use clock::Clock;
use evidence::query::code::find_frame;
use evidence::time::Micros;
use serde::Serialize;
use std::io;
use std::mem::replace;

const FATAL_ERROR: &str = "A fatal error has been detected by the Java Runtime Environment";
const OUT_OF_MEMORY: &str = "There is insufficient memory for the Java Runtime Environment";
/// A crash further down is part of a log.
const MAX_LINES_ABOVE: usize = 20;
const MAX_FRAMES: usize = 200;
const OTHER_PART: &str = "outside the header and the failing thread's stack";

pub(crate) const READER: Reader = Reader::new("jvm-crash", "JVM crash log", detect, read);

#[derive(Debug, Default, Serialize)]
struct Crash {
    /// A signal such as `SIGSEGV`, `Internal Error` or `Out of Memory Error`.
    error: Option<String>,
    /// The failed check or allocation.
    detail: Option<String>,
    pid: Option<u32>,
    jre: Option<String>,
    thread: Option<String>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    crashed_at: Option<Micros>,
    /// What to call the zone of `crashed_at`, if it could not be converted to UTC.
    #[serde(skip)]
    local_zone: Option<String>,
    uptime_secs: Option<f64>,
    problematic_frame: Option<String>,
    /// The innermost Java method outside the JDK.
    java_frame: Option<String>,
    /// The failing thread's stack, innermost first.
    frames: Vec<Frame>,
}

#[derive(Debug, Serialize)]
struct Frame {
    kind: &'static str,
    name: String,
    /// From JDK 20, for a native library with debug information. Java frames state no line.
    source: Option<String>,
    line: u32,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Part {
    #[default]
    Above,
    Header,
    /// The line below the error.
    Detail,
    ProblematicFrame,
    Summary,
    Frames,
    Below,
}

fn is_title(content: &str) -> bool {
    starts_with_any(content.trim_start_matches(['#', ' ']), &[FATAL_ERROR, OUT_OF_MEMORY])
}

fn detect(sample: &Sample<'_>) -> bool {
    sample.contents().take(MAX_LINES_ABOVE).any(is_title)
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut parser = Parser::default();
    input.prefix = input.prefix.keep_headings();
    input.read_lines(|line| parser.read_line(line))?;
    let Parser { mut crash, clock, titles, .. } = parser;
    if titles > 1 {
        input.warn(&format!("The file has {titles} crash reports. Only the last is shown."));
    }
    if let Some((at, zone)) = clock.resolve(input) {
        (crash.crashed_at, crash.local_zone) = (Some(at), zone);
    }
    crash.uptime_secs = clock.uptime_secs;
    Ok((titles > 0).then(|| Content::new(crash)))
}

/// Finds the version in `Java(TM) SE Runtime Environment (17.0.9+11) (build 17.0.9+11-LTS-201)`.
fn parse_version(text: &str) -> Option<String> {
    let mut parts =
        text.split('(').map(|part| before(part, ")").trim().trim_start_matches("build "));
    parts.find(|part| part.starts_with(|ch: char| ch.is_ascii_digit())).map(copy_field)
}

impl Frame {
    /// Parses `V [libjvm.so+0xed] Unsafe_PutInt+0x124` and `J 812 c2 a.B.run()V (9 bytes) @ 0x7f`.
    fn parse(text: &str, line: u32) -> Option<Self> {
        let (letter, rest) = text.split_once(' ')?;
        let (kind, rest) = match letter {
            "J" | "j" | "A" => {
                let name = before(rest, "(").rsplit(' ').next()?;
                return Some(Self { kind: "Java", name: copy_field(name), source: None, line });
            }
            "V" | "v" => ("JVM", rest.trim()),
            "C" => ("Native", rest.trim()),
            _ => return None,
        };
        let place = rest.strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("));
        let source = place.filter(|(_, place)| letter == "C" && find_frame(place).is_some());
        let source = source.map(|(_, place)| copy_field(place));
        let name = match rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((library, "")) => library.to_owned(),
            Some((library, symbol)) => {
                format!(
                    "{} ({})",
                    before(before(symbol.trim(), "+0x"), "("),
                    before(library, "+0x")
                )
            }
            None => rest.to_owned(),
        };
        Some(Self { kind, name: copy_field(&name), source, line })
    }
}

#[derive(Default)]
struct Parser {
    crash: Crash,
    clock: Clock,
    part: Part,
    titles: usize,
    /// Whether the lines of the header start with `#`. Rendering them as Markdown removes it.
    is_marked: bool,
}

impl Parser {
    fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        let content = line.content().trim();
        let (text, is_marked) = (content.trim_start_matches(['#', ' ']), content.starts_with('#'));
        if is_title(text) {
            *self =
                Self { part: Part::Header, titles: self.titles + 1, is_marked, ..Self::default() };
            if text.starts_with(OUT_OF_MEMORY) {
                (self.crash.error, self.part) = (Some("Out of Memory Error".into()), Part::Detail);
            }
            return Ok(());
        }
        match self.part {
            Part::Above if text.is_empty() => {}
            Part::Above => return Err("before the crash"),
            _ if content.is_empty() || self.clock.read_line(content) => {}
            Part::Below => return Err(OTHER_PART),
            _ if starts_with_any(text, &["Native frames:", "Java frames:"]) => {
                self.part = Part::Frames
            }
            // A thread that "was being processed" by the collector is not the one that failed.
            _ if text.contains("P R O C E S S") || text.ends_with("was being processed") => {
                self.part = Part::Below;
            }
            _ if text.starts_with("Current thread") => {
                self.crash.thread = text.split('"').nth(1).map(copy_field);
                self.part = Part::Summary;
            }
            Part::Header | Part::Detail | Part::Summary if text.starts_with("---") => {
                self.part = Part::Summary;
            }
            Part::Header | Part::Detail | Part::ProblematicFrame
                if self.is_marked && !is_marked =>
            {
                return Err("outside the crash report");
            }
            // Without its mark, a line that states nothing of the crash may be from any program.
            Part::Header | Part::Detail => {
                if !self.read_header(text) && !is_marked {
                    return Err(OTHER_PART);
                }
            }
            _ if text.is_empty() => {}
            Part::ProblematicFrame => {
                self.part = Part::Header;
                let frame = Frame::parse(text, line.number).ok_or("not a frame")?;
                self.crash.problematic_frame = Some(frame.name);
            }
            // JDK 8 prints the signal and the registers before the stack, and later versions after it.
            Part::Summary => return Err(OTHER_PART),
            Part::Frames if text.starts_with("siginfo:") => self.part = Part::Below,
            Part::Frames => {
                self.crash.add_frame(Frame::parse(text, line.number).ok_or("not a frame")?)
            }
        }
        Ok(())
    }

    /// Returns `false` if the line states nothing of the crash.
    fn read_header(&mut self, text: &str) -> bool {
        let is_detail = replace(&mut self.part, Part::Header) == Part::Detail;
        if let Some(pid) = after(text, ", pid=") {
            self.crash.pid = before(pid, ",").parse().ok();
            self.crash.error = Some(copy_field(before(text, " (")));
            self.part = Part::Detail;
        } else if let Some(version) = text.strip_prefix("JRE version:") {
            self.crash.jre = parse_version(version);
        } else if text.starts_with("Problematic frame") {
            self.part = Part::ProblematicFrame;
        } else if is_detail
            && !text.is_empty()
            && !starts_with_any(text, &["Possible ", "Java VM:"])
            || starts_with_any(text, &["Native memory", "fatal error:", "guarantee(", "assert("])
        {
            self.crash.detail.get_or_insert_with(|| copy_field(text.trim_end_matches('.')));
        } else {
            return false;
        }
        true
    }
}

impl Crash {
    fn add_frame(&mut self, frame: Frame) {
        // The Java frames are listed again after the native ones.
        let is_known = self.frames.iter().any(|known| known.name == frame.name);
        if is_known || self.frames.len() >= MAX_FRAMES {
            return;
        }
        if frame.kind == "Java" && super::thread_dump::is_application_frame(&frame.name) {
            self.java_frame.get_or_insert_with(|| frame.name.clone());
        }
        self.frames.push(frame);
    }
}

impl Present for Crash {
    fn summarize(&self) -> String {
        let caller = self.java_frame.as_ref().filter(|_| self.java_frame != self.problematic_frame);
        let zone = self.local_zone.as_deref().unwrap_or("UTC");
        let clauses = [
            self.crashed_at.map(|at| format!(" on {} {zone}", at.day_time())),
            self.error.as_ref().map(|error| format!(" with {error}")),
            self.problematic_frame.as_ref().map(|frame| format!(" in {frame}")),
            caller.map(|frame| format!(", called from {frame}")),
            self.detail.as_ref().map(|detail| format!(": {detail}")),
        ];
        format!("The JVM crashed{}.", clauses.into_iter().flatten().collect::<String>())
    }

    fn last_time(&self) -> Option<Micros> {
        self.crashed_at
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let process = row![self.error, self.thread, self.jre, self.uptime_secs];
        let frames = self.frames.iter().map(|it| row![it.kind, it.name, it.source, it.line]);
        vec![
            Section::table("Failing thread", ["Code", "Frame", "Source", "Line"], frames),
            Section::table(
                "Process",
                ["Error", "Thread", "JRE", "Uptime (s)"],
                [process].into_iter(),
            ),
        ]
    }
}

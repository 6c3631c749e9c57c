//! Charts drawn as SVG on the server: ECharts itself, in an embedded JavaScript engine, so that a file and a page without scripts hold
//! what the browser draws.
//!
//! One thread, started when the first chart is asked for, draws one chart after the other. A chart is drawn once: the text of the last
//! drawings is kept in memory.

use ledger::text::escaped;
use rquickjs::{CatchResultExt, Context, Function, Runtime};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// How large a drawing is, in pixels. It scales, since it has a view box.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    width: u16,
    height: u16,
}

impl Size {
    /// A chart across the page.
    pub const WIDE: Self = Self { width: 900, height: 280 };
    /// One of several beside each other.
    pub const SMALL: Self = Self { width: 300, height: 120 };
}

/// A chart takes 30 ms; one that takes so long is not worth waiting for.
const LONGEST: Duration = Duration::from_secs(20);
/// What the engine may use, in bytes; a large chart takes about a tenth.
const MEMORY: usize = 256 << 20;
/// How deep scripts may call, in bytes of the thread's stack.
const STACK: usize = 4 << 20;
/// Drawings that wait at most; whoever comes then gets none.
const LINE: usize = 64;
/// Text of drawings that is kept, in bytes.
const KEPT: usize = 32 << 20;

/// Why there is no drawing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotDrawn {
    /// Too many wait.
    #[error("{LINE} charts wait to be drawn already")]
    Busy,
    /// The engine gave up.
    #[error("the chart was not drawn: {0}")]
    Failed(String),
}

/// Draws charts. Cheap to clone.
#[derive(Clone, Default)]
pub struct Drawings(Arc<Shared>);

#[derive(Default)]
struct Shared {
    jobs: Mutex<Option<mpsc::SyncSender<Job>>>,
    kept: Mutex<Kept>,
}

struct Job {
    option: String,
    size: Size,
    done: oneshot::Sender<Result<Arc<str>, NotDrawn>>,
}

/// A digest of the option and the size.
type Key = [u8; 32];

/// The last drawings, oldest first in `order`.
#[derive(Default)]
struct Kept {
    drawings: BTreeMap<Key, Arc<str>>,
    order: VecDeque<Key>,
    bytes: usize,
}

impl Kept {
    fn keep(&mut self, key: Key, drawing: Arc<str>) {
        self.bytes += drawing.len();
        // Two readers may have asked for one chart at once.
        match self.drawings.insert(key, drawing) {
            Some(before) => self.bytes -= before.len(),
            None => self.order.push_back(key),
        }
        while self.bytes > KEPT
            && let Some(oldest) = self.order.pop_front()
        {
            self.bytes -= self.drawings.remove(&oldest).map_or(0, |gone| gone.len());
        }
    }
}

impl Drawings {
    /// Draws an ECharts option, given as JSON, as one SVG element. Colours and faces stay names of the style sheet.
    pub async fn draw(&self, option: String, size: Size) -> Result<Arc<str>, NotDrawn> {
        let key: Key = Sha256::new().chain_update(size.width.to_be_bytes()).chain_update(&option).finalize().into();
        if let Some(kept) = self.kept().drawings.get(&key) {
            return Ok(kept.clone());
        }
        let (done, drawn) = oneshot::channel();
        self.send(Job { option, size, done })?;
        let drawing = drawn.await.map_err(|_| NotDrawn::Failed("the drawing thread ended".to_owned()))??;
        self.kept().keep(key, drawing.clone());
        Ok(drawing)
    }

    /// Forgets every drawing: something was taken out of the record, and may stand in one.
    pub fn forget(&self) {
        *self.kept() = Kept::default();
    }

    fn kept(&self) -> std::sync::MutexGuard<'_, Kept> {
        self.0.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn send(&self, job: Job) -> Result<(), NotDrawn> {
        let mut jobs = self.0.jobs.lock().unwrap_or_else(PoisonError::into_inner);
        let sender = match &*jobs {
            Some(sender) => sender,
            None => jobs.insert(start()?),
        };
        sender.try_send(job).map_err(|error| match error {
            mpsc::TrySendError::Full(_) => NotDrawn::Busy,
            mpsc::TrySendError::Disconnected(_) => NotDrawn::Failed("the drawing thread ended".to_owned()),
        })
    }
}

/// Starts the thread; it ends when nobody can send to it any more.
fn start() -> Result<mpsc::SyncSender<Job>, NotDrawn> {
    let (sender, jobs) = mpsc::sync_channel::<Job>(LINE);
    std::thread::Builder::new()
        .name("drawing".to_owned())
        .stack_size(2 * STACK)
        .spawn(move || {
            let mut engine = None;
            for job in jobs {
                // Whoever asked has gone.
                if job.done.is_closed() {
                    continue;
                }
                let drawn = draw(&mut engine, &job);
                if let Err(error) = &drawn {
                    tracing::warn!(%error, "a chart was not drawn");
                    // Whatever state it is in: the next one gets a new one.
                    engine = None;
                }
                let _ = job.done.send(drawn);
            }
        })
        .map_err(|error| NotDrawn::Failed(error.to_string()))?;
    Ok(sender)
}

/// The engine with the drawing code loaded.
struct Engine {
    runtime: Runtime,
    context: Context,
}

fn draw(engine: &mut Option<Engine>, job: &Job) -> Result<Arc<str>, NotDrawn> {
    let engine = match engine {
        Some(engine) => engine,
        None => engine.insert(load()?),
    };
    let begun = Instant::now();
    engine.runtime.set_interrupt_handler(Some(Box::new(move || begun.elapsed() > LONGEST)));
    let svg = engine.context.with(|ctx| {
        let draw: Function<'_> = ctx.globals().get("draw").catch(&ctx).map_err(|error| NotDrawn::Failed(error.to_string()))?;
        let drawn: Result<String, _> = draw.call((job.option.as_str(), job.size.width, job.size.height));
        drawn.catch(&ctx).map_err(|error| NotDrawn::Failed(error.to_string()))
    })?;
    Ok(ledger::text::printable(&svg).collect::<String>().into())
}

fn load() -> Result<Engine, NotDrawn> {
    let failed = |error: rquickjs::Error| NotDrawn::Failed(error.to_string());
    let code = assets::chart_script()
        .ok_or_else(|| NotDrawn::Failed("this build holds no drawing code; build it with `cargo xtask build`".to_owned()))?;
    let runtime = Runtime::new().map_err(failed)?;
    runtime.set_memory_limit(MEMORY);
    runtime.set_max_stack_size(STACK);
    let context = Context::full(&runtime).map_err(failed)?;
    context.with(|ctx| ctx.eval::<(), _>(code).catch(&ctx).map_err(|error| NotDrawn::Failed(error.to_string())))?;
    Ok(Engine { runtime, context })
}

/// The colours and faces that a drawing names.
const TOKENS: &str = include_str!("../../style/tokens.css");

/// A drawing as a picture of a page: with the style sheet's names, in light and in dark as the reader's system has it.
pub fn as_picture(drawing: &str) -> String {
    let Some(end) = drawing.find('>') else { return drawing.to_owned() };
    let (open, rest) = drawing.split_at(end + 1);
    // A comment of the style sheet names an element, which would be one in XML.
    format!("{open}<style><![CDATA[{TOKENS}svg {{ background: var(--paper); }}]]></style>{rest}")
}

/// What stands below a drawing that leaves the page: what it shows, and where it comes from. Outside nobody could tell.
pub fn captioned(drawing: &str, says: &str, source: &str) -> String {
    framed(drawing, "", says, source)
}

/// The same on paper of its own, with a title above it, which may be empty.
pub fn framed(drawing: &str, title: &str, says: &str, source: &str) -> String {
    const LINE: f64 = 18.0;
    let size = drawing.split("viewBox=\"0 0 ").nth(1).and_then(|rest| rest.split('"').next()).and_then(|size| size.split_once(' '));
    let Some((width, height)) = size.and_then(|(width, height)| Some((width.parse::<f64>().ok()?, height.parse::<f64>().ok()?))) else {
        return drawing.to_owned();
    };
    let set = |texts: &[&str], from: f64, weight: u16, letter: f64| {
        let mut y = from;
        let mut set = String::new();
        for line in texts.iter().flat_map(|text| wrapped(text, width / letter)) {
            y += LINE;
            let look = format!("font-size=\"12\" font-weight=\"{weight}\" font-family=\"sans-serif\" fill=\"var(--ink)\"");
            set.push_str(&format!("<text x=\"8\" y=\"{y}\" {look}>{}</text>", escaped(&line)));
        }
        (set, y)
    };
    let (above, top) = set(&[title], 0.0, 700, 7.2);
    let top = if title.is_empty() { 0.0 } else { top + LINE / 2.0 };
    let (below, end) = set(&[says, source], top + height, 400, 6.5);
    let whole = end + 0.6 * LINE;
    let drawing = drawing.replacen("<svg ", &format!("<svg y=\"{top}\" "), 1);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{whole}\" viewBox=\"0 0 {width} {whole}\">\
        <rect width=\"100%\" height=\"100%\" fill=\"var(--paper)\"/>{above}{drawing}{below}</svg>"
    )
}

/// A text in lines of at most so many letters.
fn wrapped(text: &str, letters: f64) -> Vec<String> {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "letters that fit into a few hundred pixels")]
    let letters = letters as usize;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < letters => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// A drawing as a file for other programs: each name is replaced by its light colour, for paper.
pub fn as_file(drawing: &str) -> String {
    let mut out = String::with_capacity(drawing.len());
    let mut rest = drawing;
    while let Some(start) = rest.find("var(--") {
        let (before, named) = rest.split_at(start);
        out.push_str(before);
        let Some((name, after)) = named.trim_start_matches("var(").split_once(')') else {
            rest = named;
            break;
        };
        out.push_str(light(name).unwrap_or(if name == "--sans" { "sans-serif" } else { "#000000" }));
        rest = after;
    }
    out.push_str(rest);
    out
}

/// The light colour of a name: `--ink: light-dark(#14181a, #e3e6e4);` gives `#14181a`.
fn light(name: &str) -> Option<&'static str> {
    TOKENS.lines().find_map(|line| {
        let value = line.trim().strip_prefix(name)?.strip_prefix(": light-dark(")?;
        value.split_once(',').map(|(light, _)| light.trim())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPTION: &str = r#"{"xAxis":{"type":"time"},"yAxis":{"type":"value","name":"ms"},"legend":{},"series":[
        {"name":"a <b>&\"","type":"line","lineStyle":{"color":"var(--series-1)"},"data":[[1789045200000,1],[1789045260000,3],[1789045320000,null]]},
        {"name":"b","type":"line","data":[[1789045200000,2],[1789045260000,2]]}]}"#;

    #[tokio::test]
    async fn a_chart_is_drawn_with_names_of_colours_and_without_markup_of_a_source() {
        let drawing = Drawings::default().draw(OPTION.to_owned(), Size::WIDE).await.unwrap();
        assert!(drawing.starts_with("<svg") && drawing.ends_with("</svg>"), "{drawing}");
        assert!(drawing.contains("var(--series-1)") && drawing.contains("a &lt;b&gt;&amp;"), "{drawing}");
        assert!(!drawing.contains("<b>"), "{drawing}");
    }

    #[tokio::test]
    async fn control_characters_in_a_label_do_not_reach_the_svg() {
        let option = OPTION.replace(r#""name":"b""#, r#""name":"\u001b[31mred\u0007""#);
        let drawing = Drawings::default().draw(option, Size::WIDE).await.unwrap();
        assert!(drawing.contains(">red<") && !drawing.contains(['\u{1b}', '\u{7}']), "{drawing}");
    }

    #[tokio::test]
    async fn what_is_no_chart_says_so_and_the_next_one_is_drawn() {
        let drawings = Drawings::default();
        assert!(matches!(drawings.draw("{".to_owned(), Size::WIDE).await, Err(NotDrawn::Failed(_))));
        assert!(drawings.draw(OPTION.to_owned(), Size::WIDE).await.is_ok());
    }

    #[tokio::test]
    async fn the_mark_of_a_sample_that_is_no_number_is_drawn() {
        let option = r#"{"xAxis":{"type":"time"},"yAxis":{"type":"value"},"series":[{"type":"line","data":[[1789045200000,1],[1789045260000,null]],
            "markPoint":{"itemStyle":{"color":"var(--series-4)"},"data":[{"xAxis":1789045260000,"y":"78%"}]}}]}"#;
        let drawing = Drawings::default().draw(option.to_owned(), Size::WIDE).await.unwrap();
        assert!(drawing.contains("var(--series-4)"), "{drawing}");
    }

    #[tokio::test]
    async fn a_file_has_colours_instead_of_names() {
        let file = as_file(&Drawings::default().draw(OPTION.to_owned(), Size::WIDE).await.unwrap());
        assert!(file.contains("#1d4380") && !file.contains("var("), "{file}");
    }

    #[tokio::test]
    async fn outside_the_page_a_drawing_says_what_it_shows_and_where_it_comes_from() {
        let drawing = Drawings::default().draw(OPTION.to_owned(), Size::WIDE).await.unwrap();
        let file = captioned(&drawing, &"a <word> ".repeat(60), "E-55 of lock-convoy");
        assert!(
            file.starts_with("<svg xmlns") && file.contains("a &lt;word&gt; a") && file.contains(">E-55 of lock-convoy</text>"),
            "{file}"
        );
        // 280 pixels of the drawing, five lines of text.
        assert!(file.contains("viewBox=\"0 0 900 380.8\""), "{file}");
    }

    #[test]
    fn a_title_stands_above_the_drawing_and_the_rest_below() {
        let file = framed("<svg viewBox=\"0 0 900 280\"><path/></svg>", "F-3: Broker A leads most", "8 series.", "E-55 of lock-convoy");
        let places = ["F-3: Broker A leads most", "<path/>", "8 series.", "E-55 of lock-convoy"].map(|words| file.find(words).unwrap());
        assert!(places.is_sorted(), "{file}");
    }

    #[tokio::test]
    async fn what_was_drawn_is_kept_until_it_is_forgotten() {
        let drawings = Drawings::default();
        let (first, second) =
            (drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap(), drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap());
        drawings.forget();
        let third = drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap();
        assert_eq!((Arc::ptr_eq(&first, &second), Arc::ptr_eq(&first, &third)), (true, false));
    }

    #[test]
    fn a_drawing_that_two_asked_for_at_once_counts_once() {
        let mut kept = Kept::default();
        kept.keep([0; 32], "twelve bytes".into());
        kept.keep([0; 32], "twelve bytes".into());
        assert_eq!((kept.bytes, kept.order.len()), (12, 1));
    }

    #[test]
    fn the_oldest_drawings_go_first() {
        let mut kept = Kept::default();
        let large: Arc<str> = "x".repeat(KEPT / 2).into();
        for key in 0..3 {
            kept.keep([key; 32], large.clone());
        }
        assert_eq!(kept.drawings.keys().copied().collect::<Vec<_>>(), [[1; 32], [2; 32]]);
    }
}

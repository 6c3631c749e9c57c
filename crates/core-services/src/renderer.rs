//! Renders charts to SVG by running ECharts in an embedded JavaScript engine, so that exports and
//! pages without scripts match the browser.
//!
//! One lazily started thread renders charts in order. Recent results are cached.

mod leadership;

use crate::caches::{Cache, Caches, Cost};
use charts::SizedOption;
use rquickjs::{CatchResultExt, Context, Function, Runtime};
use safe_html::{Html, format_html};
use sha2::{Digest, Sha256};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// A chart's size in pixels. The SVG has a view box, so it scales.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    width: u16,
    height: u16,
}

impl Size {
    /// A full-width chart.
    pub const WIDE: Self = Self { width: 900, height: 280 };
    /// One chart in a grid.
    pub const SMALL: Self = Self { width: 300, height: 120 };
}

/// A typical chart takes 30 ms.
const RENDER_TIMEOUT: Duration = Duration::from_secs(20);
/// A large chart uses about a tenth of this.
const MAX_MEMORY_BYTES: usize = 256 << 20;
const MAX_STACK_BYTES: usize = 4 << 20;
/// Requests beyond this limit fail with `Busy`.
const MAX_QUEUED_RENDERS: usize = 64;
const CACHE_BYTES: u64 = 32 << 20;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RenderError {
    #[error("{MAX_QUEUED_RENDERS} charts are already waiting to be rendered")]
    Busy,
    #[error("the chart was not drawn: {0}")]
    Failed(String),
}

/// A handle to the rendering thread and its cache. Cheap to clone.
#[derive(Clone)]
pub struct ChartRenderer(Arc<Shared>);

struct Shared {
    jobs: Mutex<Option<mpsc::SyncSender<Job>>>,
    drawings: Cache<Key, Arc<str>>,
}

struct Job {
    /// The function of `app/web/src/drawing.js` that draws it.
    function: &'static str,
    option: String,
    size: Size,
    done: oneshot::Sender<Result<Arc<str>, RenderError>>,
}

/// A digest of the function, the size and the option.
type Key = [u8; 32];

impl ChartRenderer {
    pub fn new(caches: &Caches) -> Self {
        let drawings =
            Cache::new(caches, CACHE_BYTES, |_, svg: &Arc<str>| Cost::of_bytes(svg.len()));
        Self(Arc::new(Shared { jobs: Mutex::default(), drawings }))
    }

    /// Renders an ECharts option, given as JSON, to an SVG element. Colours and fonts remain CSS
    /// variables.
    pub async fn draw(&self, option: String, size: Size) -> Result<Arc<str>, RenderError> {
        self.draw_with("draw", option, size).await
    }

    /// Like [`Self::draw`], but adds no defaults, labels or footer.
    pub async fn draw_laid_out(&self, option: SizedOption) -> Result<Arc<str>, RenderError> {
        let size = Size { width: option.width, height: option.height };
        self.draw_with("drawLaidOut", option.json, size).await
    }

    /// Concurrent requests for the same drawing wait for one job.
    async fn draw_with(
        &self,
        function: &'static str,
        option: String,
        size: Size,
    ) -> Result<Arc<str>, RenderError> {
        let key: Key = Sha256::new()
            .chain_update(function)
            .chain_update(size.width.to_be_bytes())
            .chain_update(size.height.to_be_bytes())
            .chain_update(&option)
            .finalize()
            .into();
        self.0.drawings.slot(key).get_or_build(self.run(function, option, size)).await
    }

    async fn run(
        &self,
        function: &'static str,
        option: String,
        size: Size,
    ) -> Result<Arc<str>, RenderError> {
        let (done, drawn) = oneshot::channel();
        self.send(Job { function, option, size, done })?;
        drawn.await.map_err(|_| RenderError::Failed("the drawing thread ended".to_owned()))?
    }

    fn send(&self, job: Job) -> Result<(), RenderError> {
        let mut jobs = self.0.jobs.lock().unwrap_or_else(PoisonError::into_inner);
        let sender = match &*jobs {
            Some(sender) => sender,
            None => jobs.insert(start()?),
        };
        sender.try_send(job).map_err(|error| match error {
            mpsc::TrySendError::Full(_) => RenderError::Busy,
            mpsc::TrySendError::Disconnected(_) => {
                RenderError::Failed("the drawing thread ended".to_owned())
            }
        })
    }
}

/// The thread exits when the sender is dropped.
fn start() -> Result<mpsc::SyncSender<Job>, RenderError> {
    let (sender, jobs) = mpsc::sync_channel::<Job>(MAX_QUEUED_RENDERS);
    std::thread::Builder::new()
        .name("drawing".to_owned())
        .stack_size(2 * MAX_STACK_BYTES)
        .spawn(move || {
            let mut interpreter = None;
            for job in jobs {
                // The request was cancelled.
                if job.done.is_closed() {
                    continue;
                }
                let drawn = draw(&mut interpreter, &job);
                if let Err(error) = &drawn {
                    tracing::warn!(%error, "a chart was not drawn");
                    // The interpreter may be in a bad state, so replace it.
                    interpreter = None;
                }
                let _ = job.done.send(drawn);
            }
        })
        .map_err(|error| RenderError::Failed(error.to_string()))?;
    Ok(sender)
}

/// A JavaScript interpreter with the chart script loaded.
struct Interpreter {
    runtime: Runtime,
    context: Context,
}

fn draw(interpreter: &mut Option<Interpreter>, job: &Job) -> Result<Arc<str>, RenderError> {
    let interpreter = match interpreter {
        Some(interpreter) => interpreter,
        None => interpreter.insert(load()?),
    };
    let started = Instant::now();
    interpreter
        .runtime
        .set_interrupt_handler(Some(Box::new(move || started.elapsed() > RENDER_TIMEOUT)));
    let svg = interpreter.context.with(|ctx| {
        let draw: Function<'_> = ctx
            .globals()
            .get(job.function)
            .catch(&ctx)
            .map_err(|error| RenderError::Failed(error.to_string()))?;
        let drawn: Result<String, _> =
            draw.call((job.option.as_str(), job.size.width, job.size.height));
        drawn.catch(&ctx).map_err(|error| RenderError::Failed(error.to_string()))
    })?;
    Ok(ledger::text::printable(&svg).collect::<String>().into())
}

fn load() -> Result<Interpreter, RenderError> {
    let failed = |error: rquickjs::Error| RenderError::Failed(error.to_string());
    let code = chart_script::get().ok_or_else(|| {
        RenderError::Failed(
            "this build has no chart script; build it with `cargo xtask build`".to_owned(),
        )
    })?;
    let runtime = Runtime::new().map_err(failed)?;
    runtime.set_memory_limit(MAX_MEMORY_BYTES);
    runtime.set_max_stack_size(MAX_STACK_BYTES);
    let context = Context::full(&runtime).map_err(failed)?;
    context.with(|ctx| {
        ctx.eval::<(), _>(code).catch(&ctx).map_err(|error| RenderError::Failed(error.to_string()))
    })?;
    Ok(Interpreter { runtime, context })
}

/// Defines the CSS variables that charts use.
const TOKENS: &str = include_str!("../../../style/tokens.css");

/// Embeds the CSS variables, so that the image follows the system's light or dark mode.
pub fn to_themed_svg(drawing: &str) -> String {
    let Some(end) = drawing.find('>') else { return drawing.to_owned() };
    let (open, rest) = drawing.split_at(end + 1);
    // CDATA, because a comment in the style sheet contains a tag.
    format!("{open}<style><![CDATA[{TOKENS}svg {{ background: var(--surface); }}]]></style>{rest}")
}

/// Adds a description and attribution below a chart, for use outside its page.
pub fn add_caption(drawing: &str, description: &str, source: &str) -> String {
    add_title_and_caption(drawing, "", description, source)
}

/// Like [`add_caption`], with a title above the chart unless `title` is empty.
pub fn add_title_and_caption(
    drawing: &str,
    title: &str,
    description: &str,
    source: &str,
) -> String {
    const LINE_HEIGHT: f64 = 18.0;
    let size = drawing
        .split("viewBox=\"0 0 ")
        .nth(1)
        .and_then(|rest| rest.split('"').next())
        .and_then(|size| size.split_once(' '));
    let Some((width, height)) = size.and_then(|(width, height)| {
        Some((width.parse::<f64>().ok()?, height.parse::<f64>().ok()?))
    }) else {
        return drawing.to_owned();
    };
    let typeset = |texts: &[&str], from: f64, weight: u16, char_width: f64| {
        let mut y = from;
        let mut markup = Html::default();
        for line in texts.iter().flat_map(|text| wrap_text(text, width / char_width)) {
            y += LINE_HEIGHT;
            markup += format_html!(
                "<text x=\"8\" y=\"{y}\" font-size=\"12\" font-weight=\"{weight}\" \
                 font-family=\"sans-serif\" fill=\"var(--text)\">{line}</text>"
            );
        }
        (markup, y)
    };
    let (above, top) = typeset(&[title], 0.0, 700, 7.2);
    let top = if title.is_empty() { 0.0 } else { top + LINE_HEIGHT / 2.0 };
    let (below, end) = typeset(&[description, source], top + height, 400, 6.5);
    let total_height = end + 0.6 * LINE_HEIGHT;
    let drawing = Html::trust(drawing.replacen("<svg ", &format!("<svg y=\"{top}\" "), 1));
    format_html!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{total_height}\" viewBox=\"0 0 {width} {total_height}\">\
        <rect width=\"100%\" height=\"100%\" fill=\"var(--surface)\"/>{above}{drawing}{below}</svg>").into_string()
}

fn wrap_text(text: &str, max_chars: f64) -> Vec<String> {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "letters that fit into a few hundred pixels"
    )]
    let max_chars = max_chars as usize;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < max_chars => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Replaces CSS variables with their light-mode values, for other programs and for print.
pub fn to_standalone_svg(drawing: &str) -> String {
    let mut out = String::with_capacity(drawing.len());
    let mut rest = drawing;
    while let Some(start) = rest.find("var(--") {
        let (before, named) = rest.split_at(start);
        out.push_str(before);
        // A label may begin like a variable, and must not take the markup up to the next bracket along.
        let is_name =
            |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        let inside = named.trim_start_matches("var(");
        let Some((name, after)) = inside.split_once(')').filter(|(name, _)| is_name(name)) else {
            out.push_str("var(");
            rest = inside;
            continue;
        };
        out.push_str(find_light_colour(name).unwrap_or(if name == "--font-sans" {
            "sans-serif"
        } else {
            "#000000"
        }));
        rest = after;
    }
    out.push_str(rest);
    out
}

/// For example, `--text: light-dark(#171a21, #e9ebef);` gives `#171a21`.
fn find_light_colour(name: &str) -> Option<&'static str> {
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
    async fn a_chart_keeps_css_variables_and_escapes_labels() {
        let drawing = ChartRenderer::new(&Caches::default())
            .draw(OPTION.to_owned(), Size::WIDE)
            .await
            .unwrap();
        assert!(drawing.starts_with("<svg") && drawing.ends_with("</svg>"), "{drawing}");
        assert!(
            drawing.contains("var(--series-1)") && drawing.contains("a &lt;b&gt;&amp;"),
            "{drawing}"
        );
        assert!(!drawing.contains("<b>"), "{drawing}");
    }

    #[tokio::test]
    async fn control_characters_in_a_label_do_not_reach_the_svg() {
        let option = OPTION.replace(r#""name":"b""#, r#""name":"\u001b[31mred\u0007""#);
        let drawing =
            ChartRenderer::new(&Caches::default()).draw(option, Size::WIDE).await.unwrap();
        assert!(drawing.contains(">red<") && !drawing.contains(['\u{1b}', '\u{7}']), "{drawing}");
    }

    #[tokio::test]
    async fn the_renderer_recovers_from_an_invalid_option() {
        let drawings = ChartRenderer::new(&Caches::default());
        assert!(matches!(
            drawings.draw("{".to_owned(), Size::WIDE).await,
            Err(RenderError::Failed(_))
        ));
        assert!(drawings.draw(OPTION.to_owned(), Size::WIDE).await.is_ok());
    }

    #[tokio::test]
    async fn a_non_numeric_sample_is_marked() {
        let option = r#"{"xAxis":{"type":"time"},"yAxis":{"type":"value"},"series":[{"type":"line","data":[[1789045200000,1],[1789045260000,null]],
            "markPoint":{"itemStyle":{"color":"var(--series-4)"},"data":[{"xAxis":1789045260000,"y":"78%"}]}}]}"#;
        let drawing = ChartRenderer::new(&Caches::default())
            .draw(option.to_owned(), Size::WIDE)
            .await
            .unwrap();
        assert!(drawing.contains("var(--series-4)"), "{drawing}");
    }

    #[tokio::test]
    async fn a_standalone_svg_has_no_css_variables() {
        let file = to_standalone_svg(
            &ChartRenderer::new(&Caches::default())
                .draw(OPTION.to_owned(), Size::WIDE)
                .await
                .unwrap(),
        );
        assert!(file.contains("#3563e0") && !file.contains("var("), "{file}");
    }

    #[tokio::test]
    async fn a_caption_is_escaped_and_wrapped() {
        let drawing = ChartRenderer::new(&Caches::default())
            .draw(OPTION.to_owned(), Size::WIDE)
            .await
            .unwrap();
        let file = add_caption(&drawing, &"a <word> ".repeat(60), "E-55 of lock-convoy");
        assert!(
            file.starts_with("<svg xmlns")
                && file.contains("a &lt;word&gt; a")
                && file.contains(">E-55 of lock-convoy</text>"),
            "{file}"
        );
        // 280 pixels of the drawing, five lines of text.
        assert!(file.contains("viewBox=\"0 0 900 380.8\""), "{file}");
    }

    #[test]
    fn the_title_precedes_the_chart_and_the_caption_follows() {
        let file = add_title_and_caption(
            "<svg viewBox=\"0 0 900 280\"><path/></svg>",
            "F-3: Server A waits most",
            "8 series.",
            "E-55 of lock-convoy",
        );
        let places = ["F-3: Server A waits most", "<path/>", "8 series.", "E-55 of lock-convoy"]
            .map(|text| file.find(text).unwrap());
        assert!(places.is_sorted(), "{file}");
    }

    #[tokio::test]
    async fn a_chart_is_cached_until_the_cache_is_cleared() {
        let caches = Caches::default();
        let drawings = ChartRenderer::new(&caches);
        let (first, second) = (
            drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap(),
            drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap(),
        );
        caches.forget(&"any".into());
        let third = drawings.draw(OPTION.to_owned(), Size::WIDE).await.unwrap();
        assert_eq!((Arc::ptr_eq(&first, &second), Arc::ptr_eq(&first, &third)), (true, false));
    }

    #[tokio::test]
    async fn concurrent_viewers_share_one_drawing() {
        let renderer = ChartRenderer::new(&Caches::default());
        let draw = || renderer.draw(OPTION.to_owned(), Size::WIDE);
        let (first, second) = tokio::join!(draw(), draw());
        assert!(Arc::ptr_eq(&first.unwrap(), &second.unwrap()));
    }
}

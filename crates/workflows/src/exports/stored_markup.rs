//! Keeps the markup of a stored version from running, because it may come from anybody's bundle.
//!
//! Nothing is repaired. Markup that consists only of the shapes and text that Inquest draws stays as it
//! is. Any other is embedded whole as an image, in which a browser runs no script and loads nothing.

use super::versions::VersionContent;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use core_services::renderer::to_standalone_svg;
use regex::Regex;
use report::Block;
use report::model::Content;
use safe_html::{Html, format_html};
use std::sync::LazyLock;
use views::proof::{Proof, ProofContent};

/// None of these elements and attributes can run code, link or animate. Stored versions need them all,
/// so keep a name even if no chart uses it any more.
const ELEMENTS: &str = "circle|clipPath|defs|div|g|line|p|path|pattern|polygon|rect|small|span|strong|svg|text|title|tspan";
const ATTRIBUTES: &str = "aria-hidden|class|clip-path|cx|cy|d|data-axis|dx|dy|fill|font-family|\
    font-size|font-weight|height|id|overflow|paint-order|patternUnits|pointer-events|points|\
    preserveAspectRatio|r|role|rx|stroke|stroke-dasharray|stroke-linecap|stroke-linejoin|\
    stroke-width|text-anchor|text-decoration|transform|vector-effect|viewBox|width|x|x1|x2|y|y1|y2";
/// A value has no escapes, and only these functions, so it cannot refer to another file.
const VALUE: &str = r"(?:[-0-9A-Za-z #%.,/)]|(?:translate|var)\(|url\(#)*";
const NAMESPACE: &str = r#"xmlns="http://www.w3.org/2000/svg""#;

/// Every `<` must start a known tag, written exactly as Inquest writes it. That leaves no comment,
/// declaration or unusual quoting, which the parsers of HTML and XML could read differently.
#[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests below")]
pub static KNOWN_MARKUP: LazyLock<Regex> = LazyLock::new(|| {
    let namespace = regex::escape(NAMESPACE);
    let attribute = format!(
        r#"(?:{ATTRIBUTES})="{VALUE}"|aria-label="[^"<>]*"|style="--axis:[0-9]+px"|{namespace}"#
    );
    let tag = format!("<(?:{ELEMENTS})(?: +(?:{attribute}))* */?>|</(?:{ELEMENTS})>");
    Regex::new(&format!(r"\A(?:[^<]|{tag})*\z")).unwrap()
});

impl VersionContent {
    /// The result must not be stored, because a redaction cannot search an image.
    pub(crate) fn isolate_unknown_markup(&mut self) {
        for content in self.report.sections.iter_mut().flat_map(|section| &mut section.content) {
            if let Content::Block(Block::Drawing { svg, .. }) = content
                && !KNOWN_MARKUP.is_match(svg)
            {
                *svg = embed_as_image(svg, "Timeline").into_string();
            }
        }
        for answer in &mut self.proofs {
            isolate_charts(&mut answer.proof);
        }
    }
}

fn isolate_charts(proof: &mut Proof) {
    proof.further.iter_mut().for_each(isolate_charts);
    let ProofContent::Chart(chart) = &mut proof.content else { return };
    if !KNOWN_MARKUP.is_match(&chart.html) {
        let markup = if chart.svg.is_empty() {
            format_html!("<p class=\"proof-note\">{}</p>", chart.description)
        } else {
            let image = embed_as_image(&chart.svg, &chart.description);
            format_html!("<div class=\"figure-drawing\">{image}</div>")
        };
        chart.html = markup.into_string();
    }
    if !KNOWN_MARKUP.is_match(&chart.svg) {
        chart.svg = embed_as_image(&chart.svg, &chart.description).into_string();
    }
}

/// Returns an SVG element that works both in a page and as a file. It is as wide as a chart's file.
fn embed_as_image(svg: &str, description: &str) -> Html {
    let mut file = to_standalone_svg(svg);
    // The timeline is drawn for a page, where it needs no namespace.
    if !file.contains(NAMESPACE) {
        file = file.replacen("<svg ", &format!("<svg {NAMESPACE} "), 1);
    }
    format_html!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"720\" height=\"360\" viewBox=\"0 0 720 360\" \
         role=\"img\" aria-label=\"{description}\">\
         <image width=\"100%\" height=\"100%\" href=\"data:image/svg+xml;base64,{}\"/></svg>",
        BASE64_STANDARD.encode(file)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use charts::{LeadershipBroker, LeadershipChart, LeadershipLayout, LedSpan};
    use core_services::caches::Caches;
    use core_services::renderer::ChartRenderer;
    use evidence::time::{Micros, Window};
    use safe_html::escape_html;

    #[test]
    fn a_label_may_hold_any_escaped_text() {
        let label = escape_html("<script>\"größe\" url(a) onload='b'\n");
        let markup = format!("<svg aria-label=\"{label}\"><text x=\"1.5%\">{label}</text></svg>");
        assert!(KNOWN_MARKUP.is_match(&markup));
    }

    #[test]
    fn markup_that_could_run_or_load_something_is_unknown() {
        for markup in [
            "<svg/>\n<script>run()</script>",
            r#"<svg onload="run"/>"#,
            r#"<svg x="1"onload="run"/>"#,
            r#"<svg aria-label=""#,
            r#"<a href="javascript:run()">a</a>"#,
            r#"<set attributeName="onload" to="run"/>"#,
            r#"<rect fill="url(other.svg#a)"/>"#,
            r#"<rect fill="url&#40;other.svg)"/>"#,
            r#"<p style="--axis:1px;background:url(a.png)">"#,
            r#"<title><g aria-label="</title><img src=a onerror=run()>">"#,
            r#"<p xmlns="http://www.w3.org/1999/xhtml"/>"#,
            r#"<?xml-stylesheet href="a.xsl"?>"#,
            r#"<!DOCTYPE svg SYSTEM "a.dtd">"#,
            "<foreignObject/>",
            "<style>",
            "<plaintext>",
        ] {
            assert!(!KNOWN_MARKUP.is_match(markup), "{markup}");
        }
    }

    /// In the first of two hours, one broker is over its share and blocked, and another is absent.
    fn build_chart() -> LeadershipChart {
        let [start, middle, end] = [0, 3_600, 7_200].map(Micros::from_secs);
        let mut chart = LeadershipChart::default();
        for (name, led) in [("a", Some(200)), ("b", Some(100)), ("c", Some(100)), ("d", None)] {
            let mut broker =
                LeadershipBroker { name: name.to_owned(), led, ..LeadershipBroker::default() };
            broker.spans.extend(led.map(|led| LedSpan { start, end: middle, led }));
            broker.spans.push(LedSpan { start: middle, end, led: 100 });
            chart.brokers.push(broker);
        }
        chart.brokers[0].blocked = vec![Window { start, end: middle }];
        chart.window = Some(Window { start, end });
        chart
    }

    #[tokio::test]
    async fn a_figure_has_the_coloured_lane_and_bar_and_can_be_published() {
        let renderer = ChartRenderer::new(&Caches::default());
        let figure =
            renderer.draw_leadership(&build_chart(), LeadershipLayout::Figure).await.unwrap();
        let count = |element: &str, fill: &str| {
            figure
                .svg
                .as_str()
                .lines()
                .filter(|line| line.starts_with(element) && line.contains(fill))
                .count()
        };
        let over = "fill=\"var(--share-over)\"";
        let shapes = [count("<polygon", over), count("<path", over), count("<polygon", "url(#")];
        assert_eq!(shapes, [1, 1, 1], "{}", figure.svg.as_str());
        assert!(KNOWN_MARKUP.is_match(figure.svg.as_str()), "{}", figure.svg.as_str());
        assert!(KNOWN_MARKUP.is_match(figure.html.as_str()), "{}", figure.html.as_str());
    }
}

//! Renders the brief for its page, where IDs link to their items.

use super::{Writer, find_fact_tone};
use crate::format::SEVERITY;
use crate::model::TagTone;
use crate::output::ImageUrls;
use crate::{Block, Document, Section, list_row_ids};
use ledger::id::{AnyId, Slug};
use safe_html::{Html, format_html};

pub fn render_brief(brief: &Document, slug: &Slug) -> String {
    let (url, images) = (format!("/i/{slug}"), ImageUrls::new());
    let mut writer = Writer::new(Some(&url), &images, list_row_ids(&brief.sections));
    writer.retracted = &brief.fallen;
    let facts: Html = brief.facts.iter().map(|(name, value)| render_fact(name, value)).collect();
    let mut out = format_html!(
        "<header><p class=\"meta\">Brief · All times are UTC</p>\n{}\
         <p class=\"sheet-facts\">{facts}</p></header>\n",
        writer.render_heading(0, "sheet-title", &brief.title)
    );
    out.extend(brief.sections.iter().map(|section| render_section(&mut writer, section, &url)));
    out.into_string()
}

fn render_section(writer: &mut Writer<'_>, section: &Section, url: &str) -> Html {
    let heading = writer.render_heading(1, "sheet-heading", &section.heading);
    let render_block = |block: &Block| match block {
        Block::Chart { of, caption } => writer.render_figure(&render_chart(*of, url), caption),
        _ => writer.render_block(&section.heading, block),
    };
    let blocks: Html = section.blocks.iter().map(render_block).collect();
    format_html!("<section id=\"{}\">\n{heading}{blocks}</section>\n", section.anchor)
}

/// The caption describes the chart. On a phone the chart scrolls, so that its labels stay readable.
fn render_chart(id: AnyId, url: &str) -> Html {
    format_html!(
        "<div class=\"sheet-chart\" tabindex=\"0\" role=\"group\" aria-label=\"Chart of {id}\">\
         <img alt=\"\" src=\"{url}/{id}/chart.svg?document=true&amp;internal=true\"></div>"
    )
}

fn render_fact(name: &str, value: &str) -> Html {
    let Some(tone) = find_fact_tone(name, value) else {
        return format_html!("<span class=\"meta\">{name}: {value}</span>\n");
    };
    let class = match tone {
        TagTone::Bad => "danger",
        TagTone::Doubtful => "warning",
        TagTone::Good => "success",
        TagTone::Neutral => "neutral",
    };
    let solid = if name == SEVERITY && tone != TagTone::Neutral { "solid " } else { "" };
    format_html!("<span class=\"badge {solid}{class}\">{value}</span>\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::STATUS;
    use crate::sections::{prose, section, table};

    /// F-9 is retracted.
    fn render(blocks: Vec<Block>) -> String {
        let brief = Document {
            title: "T <1>".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: vec![section("news", "News", blocks)],
            fallen: vec!["F-9".parse().unwrap()],
            seq: 7,
        };
        render_brief(&brief, &"outage".into())
    }

    #[test]
    fn user_text_is_escaped() {
        let out = render(vec![prose("<script>alert(1)</script> & `<b>`")]);
        assert!(!out.contains("<script") && out.contains("T &lt;1&gt;"), "{out}");
        assert!(out.contains("<code>&lt;b&gt;</code>"), "{out}");
    }

    #[test]
    fn an_incidents_state_has_the_colour_of_the_header() {
        let tones = [
            ("Investigating", "danger"),
            ("Mitigated", "warning"),
            ("Resolved", "success"),
            ("Closed", "neutral"),
        ];
        for (state, tone) in tones {
            assert!(
                render_fact(STATUS, state).as_str().contains(&format!("\"badge {tone}\"")),
                "{state}"
            );
        }
    }

    #[test]
    fn the_id_of_a_row_follows_its_text_and_other_cells_name_their_column() {
        let row = ["F-7", "The disk is full.", "10:00"].map(str::to_owned);
        let out = render(table(["ID", "Event", "Time"], vec![row]));
        assert!(!out.contains(">ID<") && !out.contains("scope=\"row\""), "{out}");
        assert!(out.contains("The disk is full. <a class=\"chip\" data-item=\"F-7\""), "{out}");
        assert!(out.contains("data-label=\"Time\">10:00"), "{out}");
    }

    #[test]
    fn a_retracted_id_is_flagged() {
        let out = render(vec![prose("see F-9")]);
        assert!(out.contains("F-9</a> (retracted)"), "{out}");
    }
}

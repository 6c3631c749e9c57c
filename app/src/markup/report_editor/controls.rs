//! The buttons that edit the report in one click, and the controls of its figures and rows.

use crate::markup::html::{Html, html};
use crate::markup::report_screen::EDIT_FORM;
use crate::ui::dialog::dialog_url;
use ledger::model::authoring::{FigureSlot, ReportEdit, SectionKey};
use ledger::text::figure::Figure;
use report::draft::{DraftControls, OtherRow};
use serde_json::json;

pub(super) fn draw_button(text: &str, class: &str, edits: &[ReportEdit]) -> Html {
    draw_labelled_button(text, None, class, edits)
}

fn draw_labelled_button(
    text: &str,
    label: Option<&str>,
    class: &str,
    edits: &[ReportEdit],
) -> Html {
    html! {
        button class=(class) aria-label=[label] form=(EDIT_FORM) name="edit" value=(json!(edits)) {
            (text)
        }
    }
}

pub(crate) struct InlineControls;

impl DraftControls for InlineControls {
    fn render_for_figure(
        &self,
        section: &SectionKey,
        slot: &FigureSlot,
        figure: &Figure,
    ) -> String {
        let (slot, markdown) = (json!(slot).to_string(), figure.to_markdown());
        let params = [("section", section.as_str()), ("slot", &slot), ("figure", &markdown)];
        let link = html! {
            a class="change-figure screen-only" href=(dialog_url("figure", &params))
                aria-label={ "Change figure of " (figure.subject) } { "Change figure" }
        };
        link.into_string()
    }

    fn render_for_row(&self, row: &str, label: &str) -> String {
        let edit = ReportEdit::ShowRow { row: row.to_owned(), is_shown: false };
        let label = format!("Leave out: {label}");
        draw_labelled_button("Leave out", Some(&label), "link row-tool screen-only", &[edit])
            .into_string()
    }
}

pub(super) fn draw_other_rows(rows: &[OtherRow]) -> Html {
    html! {
        @for other in rows {
            @let edit = ReportEdit::ShowRow { row: other.row.clone(), is_shown: true };
            li class="row compact" {
                span class="meta" { (other.time) }
                p class="grow" { (other.text) }
                (draw_labelled_button("Add", Some(&format!("Add: {}", other.text)), "link", &[edit]))
            }
        }
        @if rows.is_empty() { li class="row meta" { "The timeline has every row of the record." } }
    }
}

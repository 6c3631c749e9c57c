//! Editing a note entry. Concurrent edits are all kept until someone merges them.

use super::composer::Composer;
use crate::api::write::ReviseParagraph;
use crate::ui::dialog::DialogForm;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::prose::Prose;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use ledger::id::ParagraphId;
use leptos::prelude::*;
use views::chip::Chips;
use views::note::{NoteEntry, VersionView};

/// Saves a new version. In a conflict, it starts with the texts of all versions.
#[component]
pub fn EditParagraph(
    page: PageContext,
    paragraph: ParagraphId,
    entry: Signal<Option<NoteEntry>>,
) -> impl IntoView {
    let initial = entry.get_untracked()?;
    let versions: Vec<&str> = initial.conflict.iter().map(|head| head.text.0.as_str()).collect();
    let (text, label) = if versions.is_empty() {
        (initial.text.0.clone(), "Note")
    } else {
        (versions.join("\n\n"), "Merged note")
    };
    let bases = StoredValue::new(format_bases(&initial));
    let action = Submission::to::<ReviseParagraph>();
    let warning = move || {
        let is_outdated = format_bases(entry.read().as_ref()?) != bases.get_value();
        let text = "Someone else has edited this note. If you save, both versions are kept.";
        (is_outdated && !action.pending.get()).then(|| notice(Tone::Warning, text))
    };
    Some(view! {
        <DialogForm action name=format!("revise-{paragraph}") submit="Save">
            {hidden("paragraph", paragraph)}
            {hidden("bases", bases.get_value())}
            <Composer page>
                <TextArea text={text} {..} class="input" name="text" rows="8" aria-label=label required=true/>
            </Composer>
            <div role="status">{warning}</div>
        </DialogForm>
    })
}

fn format_bases(entry: &NoteEntry) -> String {
    entry.bases.iter().map(u64::to_string).collect::<Vec<_>>().join(",")
}

/// Shows conflicting versions side by side, to keep one or merge them.
#[component]
pub fn InConflict(
    page: PageContext,
    paragraph: ParagraphId,
    entry: Signal<Option<NoteEntry>>,
    chips: Signal<Chips>,
    may_write: Memo<bool>,
) -> impl IntoView {
    let initial = entry.get_untracked()?;
    let bases = format_bases(&initial);
    let versions = initial
        .conflict
        .into_iter()
        .map(|version| {
            let keep =
                may_write.get_untracked().then(|| render_keep_form(paragraph, &bases, &version));
            view! {
                <article class="card card-body stack">
                    <p class="meta">{version.by.name} " · " {short_time(version.at)}</p>
                    <Prose text=version.text chips/>
                    {keep}
                </article>
            }
        })
        .collect_view();
    Some(view! {
        <div class="card-body columns">{versions}</div>
        <Show when=move || may_write.get()><EditParagraph page paragraph entry/></Show>
    })
}

fn render_keep_form(paragraph: ParagraphId, bases: &str, version: &VersionView) -> AnyView {
    let name = format!("keep-{paragraph}-{}", version.seq);
    let fields = vec![
        hidden("paragraph", paragraph),
        hidden("bases", bases),
        hidden("text", &version.text.0),
    ];
    view! {
        <CommandForm action={Submission::to::<ReviseParagraph>()} name>
            {fields}
            <button type="submit" class="button">"Keep this version"</button>
        </CommandForm>
    }
    .into_any()
}

//! The full text of a file, with paging, filters and line citations.

use super::view::load_latest;
use crate::api::files::read_file_text;
use crate::format::count;
use crate::ui::dom::find;
use crate::ui::error::FormError;
use crate::ui::field::{SelectField, TextField, options};
use crate::ui::item::context::use_cited_line;
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use ledger::id::{EvidenceId, Slug};
use leptos::html;
use leptos::prelude::*;
use service_types::records::{TextFilter, TextLine, TextPage};
use web_sys::{FormData, HtmlFormElement, SubmitEvent};

/// How many lines are shown above a linked one.
const CONTEXT_LINES: u32 = 5;

#[component]
pub(super) fn TextViewer(
    evidence: EvidenceId,
    cite: Option<Callback<String>>,
    cites_lines: bool,
) -> impl IntoView {
    let (slug, cited) = (expect_context::<Slug>(), use_cited_line());
    let target = Memo::new(move |_| cited.get().filter(|_| cites_lines));
    let (filter, form) =
        (RwSignal::new(show_around(target.get_untracked())), NodeRef::<html::Form>::new());
    let request = Memo::new(move |_| filter.get());
    let loaded = load_latest(move |at| read_file_text(slug.clone(), evidence, request.get(), at));
    let page = Memo::new(move |_| loaded.get().and_then(Result::ok));
    effect(move |_| {
        if let Some((line, form)) = target.get().zip(form.get()) {
            form.reset();
            filter.set(show_around(Some(line)));
        }
    });
    effect(move |_| {
        page.track();
        request_animation_frame(scroll_to_start);
    });
    let lines = move || {
        let lines = page.get().unwrap_or_default().lines.into_iter();
        lines
            .map(|line| render_line(line, evidence, cites_lines, target.get(), cite))
            .collect_view()
    };
    let error = Signal::derive(move || loaded.get().and_then(Result::err));
    view! {
        <section class="stack text-viewer" aria-label="Full text">
            <h3>"Full text"</h3>
            {render_filter(form, filter)}
            <FormError error/>
            <ol class="text-lines" tabindex="0" aria-label="Lines">{lines}</ol>
            {render_pager(page, filter)}
        </section>
    }
}

fn show_around(line: Option<u32>) -> TextFilter {
    TextFilter { line: line.unwrap_or(0).saturating_sub(CONTEXT_LINES), ..TextFilter::default() }
}

fn scroll_to_start() {
    if let Some(list) = find(".text-lines") {
        list.set_scroll_top(0);
    }
    if let Some(viewer) = find(".text-viewer:has([aria-current])") {
        viewer.scroll_into_view_with_bool(false);
    }
}

fn read_filter(form: &HtmlFormElement) -> Option<TextFilter> {
    let data = FormData::new_with_form(form).ok()?;
    let [search, level, from, to] = ["search", "level", "from", "to"]
        .map(|name| data.get(name).as_string().unwrap_or_default());
    Some(TextFilter { search, level, from, to, line: 0 })
}

fn render_filter(form: NodeRef<html::Form>, filter: RwSignal<TextFilter>) -> AnyView {
    let levels = options(&[
        ("", "All"),
        ("info", "Info and above"),
        ("warn", "Warnings and errors"),
        ("error", "Errors"),
    ]);
    let apply =
        move || filter.set(form.get().and_then(|form| read_filter(&form)).unwrap_or_default());
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        apply();
    };
    view! {
        <form class="text-filter" node_ref=form on:submit=submit on:change=move |_| apply()>
            <TextField name="search" label="Search" kind="search"/>
            <SelectField name="level" label="Level" options=levels/>
            <TextField name="from" label="From (UTC)" placeholder="hh:mm"/>
            <TextField name="to" label="To (UTC)" placeholder="hh:mm"/>
            <button class="button">"Filter"</button>
        </form>
    }
    .into_any()
}

fn render_line(
    line: TextLine,
    evidence: EvidenceId,
    cites_lines: bool,
    target: Option<u32>,
    cite: Option<Callback<String>>,
) -> AnyView {
    let TextLine { number, text, is_error, is_warning, is_truncated } = line;
    let button = cite.filter(|_| cites_lines).map(|cite| {
        let (label, run) =
            (format!("Cite line {number}"), move |_| cite.run(format!("{evidence}:{number}")));
        view! { <button type="button" class="link" aria-label=label on:click=run>"Cite"</button> }
    });
    let href = cites_lines.then(|| super::sections::line_url(evidence, number));
    let (id, current) =
        (cites_lines.then(|| format!("line-{number}")), (target == Some(number)).then_some("true"));
    view! {
        <li id=id class:danger=is_error class:warning=is_warning aria-current=current>
            <a href=href>{number}</a>
            <span>{text} {is_truncated.then_some(" \u{2026} (download the file for the rest)")}</span>
            {button}
        </li>
    }
    .into_any()
}

fn render_pager(page: Memo<Option<TextPage>>, filter: RwSignal<TextFilter>) -> AnyView {
    let button = move |label: &'static str, find_start: fn(&TextPage) -> Option<u32>| {
        let start = move || page.read().as_ref().and_then(find_start);
        let go = move |_| filter.update(|filter| filter.line = start().unwrap_or(filter.line));
        let disabled = move || start().is_none().then_some("true");
        view! { <button class="button" aria-disabled=disabled on:click=go>{label}</button> }
    };
    view! {
        <div class="cluster">
            <span class="meta grow" role="status">{move || page.read().as_ref().map(describe)}</span>
            {button("Previous", |page| page.previous)}
            {button("Next", |page| page.next)}
        </div>
    }
    .into_any()
}

fn describe(page: &TextPage) -> String {
    let Some((first, last)) = page.lines.first().zip(page.lines.last()) else {
        return "No matching lines".to_owned();
    };
    let matches =
        page.matches.map(|number| format!("{} \u{b7} ", count(number, "match", "matches")));
    format!(
        "{}Lines {} to {} of {}",
        matches.unwrap_or_default(),
        first.number,
        last.number,
        page.total_lines
    )
}

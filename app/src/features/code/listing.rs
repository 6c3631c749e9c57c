//! Commits, diffs and files with line numbers. A line or a range can be cited, as in `E-28:4-9`.

use super::links::{CodeLinks, StreamPageLinks};
use crate::ui::external_link::external_link;
use crate::ui::item::context::{is_in_drawer, use_cited_lines};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use evidence::query::code::{LineKind, abbreviate, field, format_file_query};
use evidence::reading::Line;
use ledger::id::{EvidenceId, StreamKey};
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use service_types::records::{ResultContent, ResultView};
use web_sys::HtmlElement;

/// The first and last line.
type Span = (u32, u32);

#[derive(Clone, Copy)]
struct Listing {
    evidence: EvidenceId,
    cite: Option<Callback<String>>,
    links: Option<CodeLinks>,
    marked: RwSignal<Option<Span>>,
    /// Whether the result lists commits, rather than showing one.
    is_log: bool,
}

/// `None` unless the result has lines. Without `cite` there are no Cite buttons, and without
/// `stream` no links to further queries. `opened_line` is marked unless a citation leads to others.
pub(crate) fn render_code_result(
    result: &ResultView,
    stream: Option<StreamKey>,
    opened_line: Option<u32>,
    cite: Option<Callback<String>>,
) -> Option<AnyView> {
    let ResultContent::Lines { lines, .. } = &result.holds else { return None };
    let sentence = result.sentence.clone();
    let note = (!sentence.is_empty()).then(|| view! { <p class="meta">{sentence}</p> });
    if lines.is_empty() {
        return Some(note.into_any());
    }
    let listing = Listing {
        evidence: result.evidence,
        cite,
        links: stream.and_then(find_links),
        marked: RwSignal::new(None),
        is_log: lines.iter().all(|line| LineKind::of(line) == LineKind::Commit),
    };
    let cited = use_cited_lines();
    let list = NodeRef::<html::Div>::new();
    effect(move |_| {
        let marked = cited.get().or(opened_line.map(|line| (line, line)));
        listing.marked.set(marked);
        // One line is centered. A range starts higher, to leave room for the rest.
        let divisor = if marked.is_some_and(|(first, last)| first == last) { 2 } else { 3 };
        let find = |(first, _): Span| list.get()?.query_selector(&format!("#line-{first}")).ok()?;
        if let Some((list, row)) = list.get().zip(marked.and_then(find)) {
            // Scrolls only the list, so that the notices stay in view.
            let row: HtmlElement = row.unchecked_into();
            request_animation_frame(move || {
                list.set_scroll_top(row.offset_top() - list.client_height() / divisor);
            });
        }
    });
    let (mut rows, mut file_url, mut origin) = (Vec::new(), None, None);
    for (position, line) in lines.iter().enumerate() {
        let kind = LineKind::of(line);
        if origin.replace(&line.origin) != Some(&line.origin) {
            file_url = line.find_field(field::URL);
            rows.extend((kind == LineKind::Source).then(|| render_heading(line)));
        }
        rows.push(match kind {
            LineKind::Commit => listing.render_commit(line),
            LineKind::Heading => render_heading(line),
            LineKind::Hunk => {
                let changes = find_changes(lines.get(position + 1..).unwrap_or_default());
                listing.render_hunk(line, changes)
            }
            _ => listing.render_line(line, kind, file_url),
        });
    }
    let hint = cite.filter(|_| !listing.is_log).map(
        |_| view! { <p class="meta needs-script">"To cite a range, hold Shift for its last line."</p> },
    );
    let code = view! {
        <div class="code-listing" role="group" aria-label="Code" tabindex="0" node_ref=list>
            {rows}
        </div>
        {hint}
    };
    Some((code.into_any(), note).into_any())
}

fn find_links(stream: StreamKey) -> Option<CodeLinks> {
    match use_context::<StreamPageLinks>() {
        Some(StreamPageLinks(links)) if !is_in_drawer() => Some(links),
        _ => Some(CodeLinks::new(use_context::<PageContext>()?, stream)),
    }
}

/// The first and last changed line of the hunk that `lines` start with.
fn find_changes(lines: &[Line]) -> Option<Span> {
    let kinds = lines.iter().map(|line| (line.index, LineKind::of(line)));
    let hunk = kinds.take_while(|(_, kind)| !matches!(kind, LineKind::Hunk | LineKind::Heading));
    let mut changed = hunk.filter(|(_, kind)| matches!(kind, LineKind::Added | LineKind::Removed));
    let (first, _) = changed.next()?;
    Some((first, changed.last().map_or(first, |(last, _)| last)))
}

fn render_host_link(line: &Line) -> Option<AnyView> {
    let url = line.find_field(field::URL)?;
    Some(external_link(url.to_owned(), format!("Open on {}", url.split('/').nth(2)?)))
}

fn render_heading(line: &Line) -> AnyView {
    let (commit, path) = &line.origin;
    view! {
        <div class="code-heading">
            <b>{path.clone()}</b>
            <span class="meta grow">{format!("at {}", abbreviate(commit))}</span>
            {render_host_link(line)}
        </div>
    }
    .into_any()
}

/// The date, author and tags of a commit.
fn describe_commit(line: &Line) -> String {
    let time = line.at.map(|at| format!("{} UTC", at.day_time()));
    let parts = [line.find_field(field::AUTHOR), time.as_deref(), line.find_field(field::REFS)];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

impl Listing {
    fn render_row(self, class: &'static str, index: u32, content: AnyView) -> AnyView {
        let is_marked = move |(first, last): &Span| (*first..=*last).contains(&index);
        let current = move || self.marked.get().filter(is_marked).map(|_| "true");
        view! { <div class=class id=format!("line-{index}") aria-current=current>{content}</div> }
            .into_any()
    }

    /// With Shift, the range starts at the line that was cited before.
    fn render_cite(self, span: Span, text: &'static str) -> Option<AnyView> {
        let cite = self.cite?;
        let format = move |(first, last): Span| match first == last {
            true => format!("{}:{first}", self.evidence),
            false => format!("{}:{first}-{last}", self.evidence),
        };
        let on_click = move |event: MouseEvent| {
            let anchor = self.marked.get_untracked().filter(|_| event.shift_key()).unwrap_or(span);
            let span = (span.0.min(anchor.0), span.1.max(anchor.1));
            self.marked.set(Some(span));
            cite.run(format(span));
        };
        let label = format!("{text} {}", format(span));
        let button = view! { <button type="button" class="link" aria-label=label on:click=on_click>{text}</button> };
        Some(button.into_any())
    }

    fn link_commit(self, line: &Line, subject: &str) -> AnyView {
        let hash = abbreviate(line.find_field(field::COMMIT).unwrap_or_default());
        let label = if subject.is_empty() { hash } else { subject }.to_owned();
        match self.links {
            Some(links) => links.render(format!("show {hash}"), None, label),
            None => label.into_any(),
        }
    }

    fn render_commit(self, line: &Line) -> AnyView {
        let subject = match self.is_log {
            true => self.link_commit(line, &line.message),
            false => line.message.clone().into_any(),
        };
        let facts = format!("{} · {}", abbreviate(&line.origin.0), describe_commit(line));
        let files = line.find_field(field::FILES).map(str::to_owned);
        let content = view! {
            <div class="grow">
                <b>{subject}</b>
                <p class="meta">{facts} " " {render_host_link(line)}</p>
                {files.map(|files| view! { <code class="meta">{files}</code> })}
            </div>
            {self.render_cite((line.index, line.index), "Cite")}
        };
        self.render_row("code-commit", line.index, content.into_any())
    }

    /// Links to the whole file around the hunk.
    fn render_hunk(self, line: &Line, changes: Option<Span>) -> AnyView {
        let start = line.message.split_once(" +").and_then(|(_, new)| new.split([',', ' ']).next());
        let start = start.and_then(|start| start.parse::<u32>().ok()).filter(|start| *start > 0);
        let file = self.links.zip(start).map(|(links, start)| {
            let query = format_file_query(abbreviate(&line.origin.0), &line.origin.1, None);
            links.render(query, Some(start), "View file".to_owned())
        });
        let content = view! {
            <code class="grow">{line.message.clone()}</code>
            {file}
            {changes.and_then(|changes| self.render_cite(changes, "Cite changes"))}
        };
        self.render_row("code-hunk", line.index, content.into_any())
    }

    /// Opens a match of a search in its file. `None` for any other line.
    fn link_match(self, line: &Line) -> Option<AnyView> {
        let path = line.find_field(field::PATH)?;
        let number: u32 = line.find_field(field::LINE)?.parse().ok()?;
        let query = format_file_query(abbreviate(&line.origin.0), path, Some((number, number)));
        Some(self.links?.render(query, Some(number), "Open".to_owned()))
    }

    fn render_line(self, line: &Line, kind: LineKind, file_url: Option<&str>) -> AnyView {
        let number = line.find_field(field::NEW).or(line.find_field(field::LINE));
        let number = number.map(|number| match file_url {
            Some(url) => external_link(format!("{url}#L{number}"), number.to_owned()),
            None => number.to_owned().into_any(),
        });
        let class = match kind {
            LineKind::Added => "code-line added",
            LineKind::Removed => "code-line removed",
            LineKind::Source => "code-line source",
            LineKind::Text => "code-line text",
            _ => "code-line",
        };
        let content = view! {
            <span>{line.find_field(field::OLD).map(str::to_owned)}</span>
            <span>{number}</span>
            <code>{line.message.clone()}</code>
            <div>{self.link_match(line)} {self.render_cite((line.index, line.index), "Cite")}</div>
        };
        let row = self.render_row(class, line.index, content.into_any());
        if line.find_field(field::COMMIT).is_none() {
            return row;
        }
        let commit = self.link_commit(line, line.find_field(field::SUBJECT).unwrap_or_default());
        let facts = describe_commit(line);
        view! { <p class="code-hunk">{commit} <span class="meta">{facts}</span></p> {row} }
            .into_any()
    }
}

//! The map of the services involved, as markup in which all text is escaped.
//!
//! It is text in a grid, with a row for each band and the edge above it, so long names wrap and a
//! screen reader reads it from top to bottom. An edge that passes other bands has a rail on the left.

mod layout;

use super::facts::link_row;
use crate::ui::icon::Icon;
use api::changes::{Edge, EventKind, Service, ServiceState};
use layout::{Band, Incoming, Layout, lay_out};
use ledger::text::escape_html;

/// Two fit beside a service without making its band taller.
const MAX_NEIGHBOURS: usize = 2;

/// `services` are in the order in which to check them, and each links to its row on `page`. Empty if
/// no lead has an edge.
pub(crate) fn draw_map(services: &[Service], edges: &[Edge], page: &str) -> String {
    let Layout { bands, others } = lay_out(services, edges);
    if bands.is_empty() {
        return String::new();
    }
    let mut map = Map { services, page, html: String::new(), row: 0, band_rows: Vec::new() };
    let lanes = list_lanes(&bands);
    for (position, band) in bands.iter().enumerate() {
        if position > 0 && band.incoming.is_none_or(|incoming| incoming.source.is_none()) {
            map.add_row("div", "map-gap", "");
        }
        if let Some(incoming) = band.incoming {
            map.add_edge(incoming, position, &lanes);
        }
        map.add_band(band);
    }
    if !others.is_empty() {
        let noun = if others.len() == 1 { "lead" } else { "leads" };
        let links = others.iter().map(|name| format!("<li>{}</li>", map.link(name)));
        let content = format!(
            "<summary class=\"link\">{} more {noun}</summary><ul>{}</ul>",
            others.len(),
            links.collect::<String>()
        );
        map.add_row("details", "map-rest", &content);
    }
    format!(
        "<figure class=\"map\" style=\"--lanes:{}\" aria-label=\"Services involved\">{}</figure>",
        lanes.len(),
        map.html
    )
}

/// The bands from which a rail starts, the outermost first.
fn list_lanes(bands: &[Band<'_>]) -> Vec<usize> {
    let has_rail = |source: &usize| {
        let mut further = bands.iter().skip(source + 2).filter_map(|band| band.incoming);
        further.any(|incoming| incoming.source == Some(*source))
    };
    (0..bands.len()).filter(has_rail).collect()
}

struct Map<'a> {
    services: &'a [Service],
    page: &'a str,
    html: String,
    /// The last row of the grid, counted from 1.
    row: usize,
    /// The row of each band so far.
    band_rows: Vec<usize>,
}

impl Map<'_> {
    /// `content` is markup.
    fn add_row(&mut self, tag: &str, class: &str, content: &str) {
        self.row += 1;
        self.html +=
            &format!("<{tag} class=\"{class}\" style=\"grid-row:{}\">{content}</{tag}>", self.row);
    }

    /// `position` is that of the band that it leads to.
    fn add_edge(&mut self, incoming: Incoming<'_>, position: usize, lanes: &[usize]) {
        let edge = incoming.edge;
        let [from, to] = [&edge.from, &edge.to].map(|name| escape_html(name));
        let mut class = classify(edge, "danger");
        let mut content = draw_warning(edge);
        content += &match &edge.topic {
            Some(topic) => format!(
                "<span class=\"sr-only\">{to} consumes </span>Topic <b>{}</b> ",
                escape_html(topic)
            ),
            None => format!("<span class=\"sr-only\">{from} calls {to}. </span>"),
        };
        content += &escape_html(&edge.text);
        if let Some(source) = incoming.source.filter(|source| source + 1 < position) {
            let start = self.band_rows.get(source).copied().unwrap_or(1);
            let lane = lanes.iter().filter(|other| **other >= source).count();
            self.html += &format!(
                "<i class=\"map-rail {class}\" style=\"grid-row:{start}/{};--lane:{lane}\"></i>",
                self.row + 2
            );
            class += " bent";
            content += &format!(" <span class=\"meta\">from {from}</span>");
        }
        self.add_row("p", &format!("map-edge {class}"), &format!("<span>{content}</span>"));
    }

    fn add_band(&mut self, band: &Band<'_>) {
        let mut items: Vec<String> =
            band.neighbours.iter().map(|edge| self.draw_neighbour(band.name, edge)).collect();
        if items.len() > MAX_NEIGHBOURS {
            let rest = items.split_off(MAX_NEIGHBOURS);
            items.push(format!(
                "<li class=\"rest\"><details><summary>{} more</summary><ul>{}</ul></details></li>",
                rest.len(),
                rest.concat()
            ));
        }
        let mut content = self.draw_node(band.name);
        if !items.is_empty() {
            let name = escape_html(band.name);
            content += &format!("<ul aria-label=\"Neighbours of {name}\">{}</ul>", items.concat());
        }
        self.add_row("div", "map-band", &content);
        self.band_rows.push(self.row);
    }

    fn draw_node(&self, name: &str) -> String {
        // A host name wraps at its dots.
        let text = escape_html(name).replace('.', ".<wbr>");
        let Some(rank) = self.services.iter().position(|service| service.name == name) else {
            return format!("<p class=\"map-node\">{text}</p>");
        };
        let service = self.services.get(rank);
        let tone = match service.map(|service| service.state) {
            Some(ServiceState::StandsOut) if rank == 0 => "danger",
            Some(ServiceState::StandsOut | ServiceState::Moved) => "warning",
            Some(ServiceState::Changed) => "unknown",
            _ => return format!("<a class=\"map-node\" {}>{text}</a>", self.address(name)),
        };
        let note = service.and_then(|service| write_note(service, rank));
        let note = note.map(|note| format!(" <small>{}</small>", escape_html(&note)));
        let note = note.unwrap_or_default();
        format!("<a class=\"map-node {tone}\" {}><b>{text}</b>{note}</a>", self.address(name))
    }

    fn draw_neighbour(&self, own: &str, edge: &Edge) -> String {
        let is_caller = edge.to == own;
        let other = if is_caller { &edge.from } else { &edge.to };
        let relation = match (&edge.topic, is_caller) {
            (None, true) => "Called by",
            (None, false) => "Calls",
            (Some(_), true) => "Consumes from",
            (Some(_), false) => "Publishes to",
        };
        let mut content = format!("<span class=\"sr-only\">{relation} </span>{}", self.link(other));
        if let Some(topic) = &edge.topic {
            let word = if other.is_empty() { "Topic" } else { " via" };
            content += &format!("{word} {}", escape_html(topic));
        }
        if edge.stands_out {
            content += &format!(" <b>{}{}</b>", draw_warning(edge), escape_html(&edge.text));
        }
        let side = if is_caller { "caller" } else { "callee" };
        format!("<li class=\"{side} {}\">{content}</li>", classify(edge, "warning"))
    }

    /// Plain text for a service without a row.
    fn link(&self, name: &str) -> String {
        if self.services.iter().any(|service| service.name == name) {
            format!("<a {}>{}</a>", self.address(name), escape_html(name))
        } else {
            escape_html(name)
        }
    }

    /// The attributes of a link to a row. What changed opens it in place, by `data-service`.
    fn address(&self, name: &str) -> String {
        let url = link_row(self.page, name);
        format!("href=\"{}\" data-service=\"{}\"", escape_html(&url), escape_html(name))
    }
}

/// The classes of an edge. It has the `tone` if it stands out, and is grey once that has ended.
fn classify(edge: &Edge, tone: &str) -> String {
    let kind = if edge.topic.is_some() { "topic" } else { "call" };
    let tone = if edge.has_ended { "neutral" } else { tone };
    if edge.stands_out { format!("{kind} {tone}") } else { kind.to_owned() }
}

/// Marks an edge that stands out by more than its colour.
fn draw_warning(edge: &Edge) -> String {
    if !edge.stands_out {
        return String::new();
    }
    format!("<span class=\"{}\" role=\"img\" aria-label=\"Stands out\"></span>", Icon::Warn.class())
}

/// A few words beneath a service's name, which say what its colour means.
fn write_note(service: &Service, rank: usize) -> Option<String> {
    let mut differing = service.instances.iter().filter(|instance| instance.differs);
    if let Some(first) = differing.next() {
        return Some(match differing.count() {
            0 => format!("{} differs", first.name),
            others => format!("{} instances differ", others + 1),
        });
    }
    let is_deployed = service.events.iter().any(|event| event.kind == EventKind::Deploy);
    match service.state {
        ServiceState::StandsOut if rank == 0 => Some("Check first".to_owned()),
        ServiceState::Changed if is_deployed => Some("New version".to_owned()),
        ServiceState::Changed => Some("Changed recently".to_owned()),
        _ => None,
    }
}

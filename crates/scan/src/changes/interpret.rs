//! The second stage of What changed says what each series measures, and whose it is.
//!
//! It takes the names, labels and samples of a source, and the catalog. It gives tracks, each of
//! which combines the series that measure one thing in one service, and a directory of the
//! services' instances. It also has the source screen the metrics that are too large to read, and
//! records how the source was read.

pub(super) mod catalog;
pub(super) mod clusters;
pub(super) mod directory;
mod exporters;
pub(super) mod identity;
pub(super) mod interpretation;
pub(super) mod kubernetes;
pub(super) mod listing;
pub(super) mod member;
mod reading;
pub(super) mod screen;
mod share;
pub(super) mod spacing;
pub(super) mod track;

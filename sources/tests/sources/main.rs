//! Sources, against servers on the loopback that behave as badly as real ones do.

mod answers;
mod config;
mod failures;
mod feeds;
mod help;
mod lane;
mod pieces;
mod policy;
mod recording;
mod room;
mod stub;

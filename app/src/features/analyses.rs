//! The Kafka pages. They analyse stored evidence, so viewing them runs no query.

pub mod consumer_groups;
pub mod controls;
pub mod dialogs;
pub mod leadership;
mod panels;
pub mod request_path;

FROM scratch
COPY idle /
CMD ["/idle"]
